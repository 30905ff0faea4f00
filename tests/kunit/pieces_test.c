// SPDX-License-Identifier: GPL-2.0
/* Pieces: bodies above a datagram, gathered and sent again. */
#include "fixture.h"

#include "../../kmod/core/pieces.h"

struct place {
	struct paxos_pieces *pieces;
	u8 *memory, *body;
	u64 now_us;
	struct paxos_whole whole;
};

static int place_init(struct kunit *test)
{
	struct place *place = kvzalloc(sizeof(*place), GFP_KERNEL);
	u32 i;

	place->pieces = kvzalloc(sizeof(*place->pieces), GFP_KERNEL);
	place->memory = kvzalloc(PAXOS_PIECES_MEMORY, GFP_KERNEL);
	place->body = kvzalloc(PAXOS_MESSAGE_MAX, GFP_KERNEL);
	for (i = 0; i < PAXOS_MESSAGE_MAX; i++)
		place->body[i] = i ^ i >> 8;
	paxos_pieces_init(place->pieces, place->memory);
	place->now_us = 1000000;
	test->priv = place;
	return 0;
}

static void place_exit(struct kunit *test)
{
	struct place *place = test->priv;

	paxos_pieces_exit(place->pieces);
	paxos_buf_put(place->whole.buf);
	kvfree(place->pieces);
	kvfree(place->memory);
	kvfree(place->body);
	kvfree(place);
}

static struct paxos_head head_of(u64 session, u32 message, u16 piece, u32 length)
{
	return (struct paxos_head) {
		.type = PAXOS_ACCEPT,
		.from_session = session,
		.message = message,
		.piece = piece,
		.pieces = paxos_pieces_count(length, PAXOS_PIECE_MAX),
		.size = PAXOS_PIECE_MAX,
	};
}

/* As the engine does it: a body gets room when its first piece comes. */
static bool take_piece(struct place *p, u32 member, const struct paxos_head *head, const u8 *data,
		       u32 length)
{
	enum paxos_piece done;
	struct paxos_buf *buf;

	paxos_buf_put(p->whole.buf);
	p->whole.buf = NULL;
	done = paxos_pieces_take(p->pieces, member, head, data, length, p->now_us, &p->whole);
	if (done == PAXOS_PIECE_FIRST) {
		buf = test_buf(NULL, paxos_pieces_room(head));
		paxos_pieces_begin(p->pieces, member, head, buf, (u8 *)test_buf_data(buf));
		done = paxos_pieces_take(p->pieces, member, head, data, length, p->now_us,
					 &p->whole);
	}
	return done == PAXOS_PIECE_LAST;
}

/* One piece of a body of @length bytes comes from member 1; does it complete it? */
static bool take(struct place *p, u32 message, u16 piece, u32 length)
{
	struct paxos_head head = head_of(77, message, piece, length);

	return take_piece(p, 1, &head, p->body + piece * PAXOS_PIECE_MAX,
			  paxos_piece_length(length, PAXOS_PIECE_MAX, piece));
}

static bool whole_is(const struct place *p, u32 length)
{
	return p->whole.length == length && !memcmp(p->whole.body, p->body, length);
}

static void a_body_is_whole_in_any_order_of_its_pieces(struct kunit *test)
{
	static const u32 lengths[] = {
		PAXOS_PIECE_MAX + 1, 2 * PAXOS_PIECE_MAX, 9001, PAXOS_MESSAGE_MAX - 1,
		PAXOS_MESSAGE_MAX,
	};
	struct place *p = test->priv;
	u32 i, k, pieces, first, message = 0;

	for (i = 0; i < ARRAY_SIZE(lengths); i++) {
		pieces = paxos_pieces_count(lengths[i], PAXOS_PIECE_MAX);
		for (first = 0; first < pieces; first++) {
			message++;
			for (k = 0; k < pieces; k++)
				KUNIT_EXPECT_EQ(test, take(p, message, (first + k * 5) % pieces,
							   lengths[i]), k == pieces - 1);
			KUNIT_EXPECT_TRUE(test, whole_is(p, lengths[i]));
		}
	}
}

/* Anybody may have sent the first one, while `none` was still taken. */
static void a_body_is_of_pieces_of_one_key(struct kunit *test)
{
	struct paxos_head head = head_of(77, 1, 1, 2 * PAXOS_PIECE_MAX);
	struct place *p = test->priv;

	KUNIT_EXPECT_FALSE(test, take_piece(p, 1, &head, p->body + 1, PAXOS_PIECE_MAX));
	head.key = 7;
	KUNIT_EXPECT_FALSE(test, take_piece(p, 1, &head, p->body + PAXOS_PIECE_MAX,
					    PAXOS_PIECE_MAX));
	head.piece = 0;
	KUNIT_EXPECT_TRUE(test, take_piece(p, 1, &head, p->body, PAXOS_PIECE_MAX));
	KUNIT_EXPECT_TRUE(test, whole_is(p, 2 * PAXOS_PIECE_MAX));
}

/* Who sends says how large they are: a host of an older version, or on larger frames. */
static void pieces_may_have_any_size(struct kunit *test)
{
	static const u16 sizes[] = { 1028, 1159, PAXOS_PIECE_MAX_1, 8880, 32767 };
	struct place *p = test->priv;
	u32 i, piece, pieces;

	for (i = 0; i < ARRAY_SIZE(sizes); i++) {
		struct paxos_head head = head_of(77, 1 + i, 0, PAXOS_MESSAGE_MAX);

		head.size = sizes[i];
		pieces = paxos_pieces_count(PAXOS_MESSAGE_MAX, sizes[i]);
		head.pieces = pieces;
		for (piece = 0; piece < pieces; piece++) {
			head.piece = piece;
			KUNIT_EXPECT_EQ(test, piece == pieces - 1,
					take_piece(p, 1, &head, p->body + piece * sizes[i],
						   paxos_piece_length(PAXOS_MESSAGE_MAX, sizes[i],
								      piece)));
		}
		KUNIT_EXPECT_TRUE(test, whole_is(p, PAXOS_MESSAGE_MAX));
	}
}

static void a_body_is_handed_out_once(struct kunit *test)
{
	struct place *p = test->priv;

	KUNIT_EXPECT_FALSE(test, take(p, 1, 0, 3000));
	KUNIT_EXPECT_FALSE(test, take(p, 1, 0, 3000));
	KUNIT_EXPECT_FALSE(test, take(p, 1, 1, 3000));
	KUNIT_EXPECT_TRUE(test, take(p, 1, 2, 3000));
	KUNIT_EXPECT_FALSE(test, take(p, 1, 2, 3000));
	KUNIT_EXPECT_FALSE(test, take(p, 1, 0, 3000));
}

/* Of another message, session, member, or with another count, type or size. */
static void pieces_of_different_bodies_never_combine(struct kunit *test)
{
	struct place *p = test->priv;
	u32 which;

	for (which = 0; which < 7; which++) {
		struct paxos_head head = head_of(77, 10 + which, 1, 2000);
		u32 member = 1, length = 2000 - PAXOS_PIECE_MAX;

		KUNIT_EXPECT_FALSE(test, take(p, 10 + which, 0, 2000));
		if (which == 1)
			head.message += 100;
		if (which == 2)
			head.from_session++;
		if (which == 3)
			member = 2;
		if (which == 4)
			head.type = PAXOS_PROMISE;
		if (which == 5) {
			head.pieces = 3;
			length = PAXOS_PIECE_MAX;
		}
		if (which == 6)
			head.size++;
		KUNIT_EXPECT_EQ(test, take_piece(p, member, &head, p->body, length), which == 0);
	}
}

static void hostile_pieces_are_refused(struct kunit *test)
{
	static const struct {
		u16 piece, pieces;
		u32 length, message;
	} bad[] = {
		{ 0, 1, 100, 1 },			{ 0, 0, 100, 1 },
		{ 2, 2, 100, 1 },			{ 65535, 2, 100, 1 },
		{ 0, 2, 100, 1 },			{ 0, 2, PAXOS_PIECE_MAX + 1, 1 },
		{ 1, 2, 0, 1 },				{ 1, 2, PAXOS_PIECE_MAX + 1, 1 },
		{ 0, 65535, PAXOS_PIECE_MAX, 1 },	{ 0, 32, PAXOS_PIECE_MAX, 1 },
		{ 28, 29, PAXOS_PIECE_MAX, 1 },		{ 0, 2, PAXOS_PIECE_MAX, 0 },
	};
	struct place *p = test->priv;
	u32 i;

	for (i = 0; i < ARRAY_SIZE(bad); i++) {
		struct paxos_head head = head_of(77, bad[i].message, bad[i].piece, 2000);

		head.pieces = bad[i].pieces;
		KUNIT_EXPECT_EQ_MSG(test, paxos_pieces_take(p->pieces, 1, &head, p->body,
							    bad[i].length, p->now_us, &p->whole),
				    PAXOS_PIECE_DONE, "case %u", i);
	}
}

/* After a while, for just what lacks, a bounded number of times; then given up. */
static void missing_pieces_are_asked_for(struct kunit *test)
{
	struct place *p = test->priv;
	struct paxos_ask ask = {};
	u32 asked = 0, i;

	take(p, 5, 0, 4500);
	take(p, 5, 3, 4500);
	KUNIT_EXPECT_FALSE(test, paxos_pieces_ask(p->pieces, p->now_us, &ask));
	p->now_us += PAXOS_PIECES_SOON_US;
	KUNIT_ASSERT_TRUE(test, paxos_pieces_ask(p->pieces, p->now_us, &ask));
	KUNIT_EXPECT_EQ(test, ask.member, 1);
	KUNIT_EXPECT_EQ(test, ask.message, 5);
	KUNIT_EXPECT_EQ(test, ask.wanted, 6);
	KUNIT_EXPECT_FALSE(test, paxos_pieces_ask(p->pieces, p->now_us, &ask));
	for (i = 0; i < 100; i++) {
		p->now_us += 1000000000;
		asked += paxos_pieces_ask(p->pieces, p->now_us, &ask);
	}
	KUNIT_EXPECT_EQ(test, asked, PAXOS_PIECES_ASKS - 1);
	/* Given up; from its pieces alone it begins anew. */
	KUNIT_EXPECT_FALSE(test, take(p, 5, 1, 4500));
	KUNIT_EXPECT_FALSE(test, take(p, 5, 2, 4500));
}

static void a_whole_body_is_not_asked_for(struct kunit *test)
{
	struct place *p = test->priv;
	struct paxos_ask ask;

	take(p, 5, 0, 2000);
	take(p, 5, 1, 2000);
	p->now_us += 1000000000;
	KUNIT_EXPECT_FALSE(test, paxos_pieces_ask(p->pieces, p->now_us, &ask));
}

/* Whole ones go first, then the oldest: new bodies always find a place. */
static void the_oldest_body_makes_room(struct kunit *test)
{
	struct place *p = test->priv;
	u32 i;

	take(p, 1, 0, 2000);
	take(p, 2, 0, 2000);
	take(p, 2, 1, 2000);
	for (i = 3; i <= PAXOS_ASSEMBLIES + 1; i++)
		take(p, i, 0, 2000);
	KUNIT_EXPECT_TRUE(test, take(p, 1, 1, 2000));
	take(p, 1000, 0, 2000);
	take(p, 1001, 0, 2000);
	KUNIT_EXPECT_FALSE(test, take(p, 3, 1, 2000));
	KUNIT_EXPECT_TRUE(test, take(p, 1001, 1, 2000));
}

static void keep(struct place *p, u32 message, u32 to, u32 length)
{
	paxos_pieces_keep(p->pieces, &(struct paxos_sent) {
		.message = message, .to = to, .length = length, .body = p->body + message,
	});
}

static void a_sent_body_is_kept_for_whom_it_was_sent_to(struct kunit *test)
{
	struct place *p = test->priv;
	const struct paxos_sent *sent;
	u32 i;

	KUNIT_EXPECT_NULL(test, paxos_pieces_find(p->pieces, 0, 0));
	for (i = 1; i <= PAXOS_PIECES_SENT; i++)
		keep(p, i, 0x5, 2000 + i);
	sent = paxos_pieces_find(p->pieces, 1, 2);
	KUNIT_ASSERT_NOT_NULL(test, sent);
	KUNIT_EXPECT_EQ(test, sent->length, 2001);
	KUNIT_EXPECT_EQ(test, memcmp(sent->body, p->body + 1, 2001), 0);
	KUNIT_EXPECT_NULL(test, paxos_pieces_find(p->pieces, 1, 1));
	KUNIT_EXPECT_NULL(test, paxos_pieces_find(p->pieces, 0, 0));
	/* The oldest one is sent anew: its copy stays as it is. */
	paxos_pieces_keep(p->pieces, &(struct paxos_sent) {
		.message = 99, .to = 1, .length = sent->length, .body = sent->body,
	});
	KUNIT_EXPECT_NULL(test, paxos_pieces_find(p->pieces, 1, 2));
	sent = paxos_pieces_find(p->pieces, 99, 0);
	KUNIT_ASSERT_NOT_NULL(test, sent);
	KUNIT_EXPECT_EQ(test, memcmp(sent->body, p->body + 1, 2001), 0);
	keep(p, 100, 1, PAXOS_MESSAGE_MAX + 1);
	KUNIT_EXPECT_NULL(test, paxos_pieces_find(p->pieces, 100, 0));
}

/* Probes of at most @most bytes are answered for @seconds: what is known then? */
static u16 find_size(struct paxos_way *way, u64 *now_us, u32 most, u32 seconds)
{
	u64 end_us = *now_us + seconds * 1000000ull;
	u16 size;

	for (; *now_us < end_us; *now_us += 10000) {
		size = paxos_way_probe(way, *now_us);
		if (size && size <= most)
			paxos_way_passed(way, size, *now_us + 5000);
	}
	return way->size;
}

static void the_largest_size_that_gets_there_is_found(struct kunit *test)
{
	static const struct {
		u32 most;
		u16 found;
	} steps[] = {
		{ 9000, 8952 }, { 1500, 1452 }, { 1280, 0 }, { 1500, 1452 }, { 8951, 1452 },
		{ 8952, 8952 }, { 1451, 0 },
	};
	struct paxos_way way = {};
	u64 now_us = 1000000;
	u32 i;

	for (i = 0; i < ARRAY_SIZE(steps); i++)
		KUNIT_EXPECT_EQ_MSG(test, find_size(&way, &now_us, steps[i].most, 4),
				    steps[i].found, "step %u", i);
}

/* A few datagrams get lost on any way. */
static void a_size_is_given_up_after_several_probes(struct kunit *test)
{
	struct paxos_way way = {};
	u32 i;

	for (i = 0; i < PAXOS_PROBES; i++)
		KUNIT_EXPECT_EQ(test, paxos_way_probe(&way, i * PAXOS_PROBE_WAIT_US), 8952);
	KUNIT_EXPECT_EQ(test, paxos_way_probe(&way, i * PAXOS_PROBE_WAIT_US - 1), 0);
	KUNIT_EXPECT_EQ(test, paxos_way_probe(&way, i * PAXOS_PROBE_WAIT_US), 1452);
	/* What comes too late, or was never sent, is nothing. */
	paxos_way_passed(&way, 8952, 0);
	paxos_way_passed(&way, 0, 0);
	KUNIT_EXPECT_EQ(test, way.size, 0);
	paxos_way_passed(&way, 1452, 0);
	KUNIT_EXPECT_EQ(test, way.size, 1452);
}

/* The path may be another one since, and nobody need say so. */
static void a_size_is_known_for_a_while(struct kunit *test)
{
	struct paxos_way way = {};

	paxos_way_passed(&way, paxos_way_probe(&way, 5), 10);
	KUNIT_EXPECT_EQ(test, paxos_way_size(&way, 10 + PAXOS_WAY_US - 1), 8952);
	KUNIT_EXPECT_EQ(test, paxos_way_size(&way, 10 + PAXOS_WAY_US), 0);
	/* It is asked for in time. */
	KUNIT_EXPECT_EQ(test, paxos_way_probe(&way, 10 + PAXOS_PROBE_AGAIN_US), 8952);
}

/* What this host itself cannot send is not tried again and again. */
static void a_size_that_cannot_leave_is_passed_over(struct kunit *test)
{
	struct paxos_way way = {};

	KUNIT_EXPECT_EQ(test, paxos_way_probe(&way, 5), 8952);
	paxos_way_closed(&way, 5);
	KUNIT_EXPECT_EQ(test, paxos_way_probe(&way, 5), 1452);
	paxos_way_closed(&way, 5);
	KUNIT_EXPECT_EQ(test, paxos_way_probe(&way, 5), 0);
	KUNIT_EXPECT_EQ(test, paxos_way_probe(&way, 5 + PAXOS_PROBE_AGAIN_US), 8952);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_body_is_whole_in_any_order_of_its_pieces),
	KUNIT_CASE(a_body_is_of_pieces_of_one_key),
	KUNIT_CASE(pieces_may_have_any_size),
	KUNIT_CASE(a_body_is_handed_out_once),
	KUNIT_CASE(pieces_of_different_bodies_never_combine),
	KUNIT_CASE(hostile_pieces_are_refused),
	KUNIT_CASE(missing_pieces_are_asked_for),
	KUNIT_CASE(a_whole_body_is_not_asked_for),
	KUNIT_CASE(the_oldest_body_makes_room),
	KUNIT_CASE(a_sent_body_is_kept_for_whom_it_was_sent_to),
	KUNIT_CASE(the_largest_size_that_gets_there_is_found),
	KUNIT_CASE(a_size_is_given_up_after_several_probes),
	KUNIT_CASE(a_size_is_known_for_a_while),
	KUNIT_CASE(a_size_that_cannot_leave_is_passed_over),
	{}
};

static struct kunit_suite pieces_suite = {
	.name = "paxos_pieces",
	.init = place_init,
	.exit = place_exit,
	.test_cases = cases,
};

kunit_test_suite(pieces_suite);
