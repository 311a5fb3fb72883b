/* test_subprocess.c - what a started process inherits, and how a failure to start it is reported. */
#include "base/subprocess.h"

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

static int run_script(struct subprocess s, const char *script)
{
	s.argv = (const char *[]){ "sh", "-c", script, NULL };
	return subprocess_run(&s);
}

static void a_failure_to_start_is_not_an_exit_status(void **)
{
	assert_int_equal(subprocess_run(&(struct subprocess){ .argv = (const char *[]){ "/missing", NULL } }),
		SUBPROCESS_NO_EXEC);
	assert_int_equal(errno, ENOENT);
	assert_int_equal(run_script((struct subprocess){ .folder = "/dev/null" }, "true"), SUBPROCESS_NO_EXEC);
	assert_int_equal(errno, ENOTDIR);
	assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
	assert_int_equal(WEXITSTATUS(run_script((struct subprocess){ 0 }, "exit 127")), 127);
}

static void it_gets_its_descriptors_folder_and_variables(void **)
{
	char text[64] = "";
	int fds[2];
	assert_int_equal(pipe2(fds, O_CLOEXEC), 0);
	setenv("KEPT", "k", 1);
	setenv("REMOVED", "r", 1);
	const struct subprocess s = { .folder = "/", .variables = (const char *[]){ "ADDED=a", "REMOVED", NULL },
		.in = DEV_NULL, .out = DEV_NULL, .err = fds[1] };
	assert_int_equal(run_script(s, "cat; echo lost; echo $(pwd) $KEPT$ADDED$REMOVED >&2"), 0);
	close(fds[1]);
	assert_true(read(fds[0], text, sizeof text - 1) > 0);
	close(fds[0]);
	assert_string_equal(text, "/ ka\n");
	assert_null(getenv("ADDED"));
}

static void only_the_named_signals_are_reset(void **)
{
	signal(SIGUSR1, SIG_IGN);
	assert_int_equal(run_script((struct subprocess){ 0 }, "kill -USR1 $$"), 0);
	const struct subprocess resets = { .default_signals = SIGNAL_BIT(SIGUSR1) };
	assert_int_equal(run_script(resets, "kill -USR1 $$"), SIGUSR1);
}

static int raise_in_child(const struct subprocess *s, int number)
{
	pid_t pid = subprocess_fork(s);
	if (pid == 0)
		_exit(raise(number));
	return subprocess_wait(pid);
}

static void signals_are_unblocked_by_default(void **)
{
	sigset_t blocked;
	sigemptyset(&blocked);
	sigaddset(&blocked, SIGUSR2);
	sigprocmask(SIG_BLOCK, &blocked, NULL);
	assert_int_equal(raise_in_child(&(struct subprocess){ 0 }, SIGUSR2), SIGUSR2);
	assert_int_equal(raise_in_child(&(struct subprocess){ .keeps_signal_mask = true }, SIGUSR2), 0);
}

static void a_session_of_its_own_ends_with_its_parent(void **)
{
	const struct subprocess sleeper = { .argv = (const char *[]){ "sleep", "20", NULL }, .own_session = true,
		.death_signal = SIGKILL };
	int status = 0;
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	pid_t parent = subprocess_fork_worker(SIGKILL);
	if (parent == 0) {
		pid_t pid = subprocess_start(&sleeper);
		_exit(getsid(pid) == pid ? EXIT_SUCCESS : EXIT_FAILURE);
	}
	assert_int_equal(subprocess_wait(parent), 0);
	assert_true(wait(&status) > 0);
	assert_int_equal(status, SIGKILL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_failure_to_start_is_not_an_exit_status),
		cmocka_unit_test(it_gets_its_descriptors_folder_and_variables),
		cmocka_unit_test(only_the_named_signals_are_reset),
		cmocka_unit_test(signals_are_unblocked_by_default),
		cmocka_unit_test(a_session_of_its_own_ends_with_its_parent),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
