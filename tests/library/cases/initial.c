// SPDX-License-Identifier: GPL-2.0
/* A state that outlives its handle, in a program without sync(). */
#include "cases.h"

static void write_and_close(void)
{
	a->keeps_state = true;
	start_all();
	write_bytes_through(b, 24 * KIB);
	catch_up(a);
	host_close(a);
}

CASE(a_left_over_state_gets_no_value_twice)
{
	write_and_close();
	disk_cut_power(&a->process.disk);
	start(a);
	expect(a->restores, 1);
	expect(a->state.count, history_end().count);
}

CASE(an_empty_state_is_not_restored)
{
	write_and_close();
	a->keeps_state = false;
	start(a);
	expect(a->restores, 0);
}

CASE(a_left_over_state_is_restored_although_save_fails)
{
	write_and_close();
	a->fail_save = 1000;
	start(a);
	expect(a->restores, 1);
}

CASE(a_left_over_state_that_cannot_be_restored_stops_the_handle)
{
	write_and_close();
	a->fail_restore = 1000;
	expect(host_open(a), 0);
	await(a->error);
	expect(a->error, -EDOM);
}

CASE(values_do_not_wait_for_the_first_save_in_the_background)
{
	struct request *read;

	start(b);
	start(c);
	a->keeps_state = true;
	a->defer_save = 1000;
	a->save_us = 100 * MS;
	expect(host_open(a), 0);
	read = host_read(a);
	expect(host_wait(a), 0);
	expect(read->error, 0);
	write_bytes_through(b, 24 * KIB);
	world_run(SECOND);
	host_close(a);
	start(a);
	expect(a->restores, 1);
}

CASE(a_later_save_is_not_taken_for_the_first)
{
	start_all();
	host_close(a);
	group.lineage.known = false;
	expect(host_open(a), 0);
	world_run(SECOND);
	group.lineage.known = true;
	world_run(2 * SECOND);
	a->fail_save = 1000;
	finish(host_snapshot(a));
	a->fail_save = 0;
	write_bytes_through(b, 24 * KIB);
	expect(finish(host_snapshot(a)), 0);
	expect(a->state.count, history_end().count);
}

CASE(a_state_from_before_a_salvage_is_copied_before_it_is_replaced)
{
	struct bytes copy;

	a->keeps_state = true;
	start_all();
	write_bytes_through(b, 16 * KIB);
	catch_up(c);
	host_close(c);
	node_stop(node_of(c));
	write_bytes_through(b, 24 * KIB);
	catch_up(a);
	for (struct host *host = a; host <= b; host++) {
		host_close(host);
		node_stop(node_of(host));
	}
	world_salvage(c);
	for (struct host *host = a; host <= c; host++)
		node_start(node_of(host), 0);
	start_all();
	host_close(a);
	start(a);
	copy = disk_read(&a->process.disk, "initial.replaced");
	require(a->state.count == 2 && state_in(&copy).count == 5);
	free(copy.data);
}

/* Its values exist nowhere else. */
CASE(the_state_of_another_log_is_not_replaced)
{
	struct bytes initial;

	write_and_close();
	initial = disk_read(&a->process.disk, "initial");
	a->keeps_state = false;
	start_new_group();
	write_bytes_through(b, 8 * KIB);
	host_close(a);
	disk_write(&a->process.disk, "initial", initial);
	/* A failed save counts as a state that differs. */
	a->fail_save = 1000;
	start(a);
	expect(a->restores, 0);
	free(initial.data);
}
