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
