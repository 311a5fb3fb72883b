#include "fork_server.h"

#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "base/compare.h"
#include "process/guard.h"
#include "process/rough_clock.h"

static const unsigned char fork_server_source[] = {
#embed "fork_server.py"
};

enum { REQUEST_BYTES = 60000 /* as in fork_server.py */, ANSWER_LIMIT_MS = 10000, FDS_MAX = 3 };

struct slice fork_server_program(void)
{
	return (struct slice){ (const char *)fork_server_source, sizeof fork_server_source };
}

static size_t find_own_variables(char *const *env)
{
	size_t i = 0;
	while (env[i] && !starts_with(env[i], "DLAB_NODE="))
		i++;
	return i;
}

bool fork_env_has_clock(char *const *env)
{
	return env[0] && env[1] && starts_with(env[0], "LD_PRELOAD=") && starts_with(env[1], "DLAB_CLOCK=");
}

int64_t fork_env_clock_ns(char *const *env)
{
	return fork_env_has_clock(env) ? strtoll(env[1] + strlen("DLAB_CLOCK="), NULL, 10) : 0;
}

char **fork_server_env(char *const *env)
{
	static const char *const needed[] = { (GUARD_VARIABLE "="), "PYTHONHASHSEED=", "PATH=", "HOME=" };
	size_t own = find_own_variables(env), n = own;
	char **common = xcalloc(own + ARRAY_LEN(needed) + 1, sizeof *common);
	memcpy(common, env, own * sizeof *common);
	for (char *const *entry = env + own; *entry; entry++)
		for (size_t i = 0; i < ARRAY_LEN(needed) && n < own + ARRAY_LEN(needed); i++)
			if (starts_with(*entry, needed[i]))
				common[n++] = *entry;
	return common;
}

bool fork_send(int control, struct slice text, const int *fds, size_t count)
{
	assert(count <= FDS_MAX);
	size_t bytes = count * sizeof *fds;
	_Alignas(struct cmsghdr) char rights[CMSG_SPACE(FDS_MAX * sizeof *fds)] = { 0 };
	struct iovec part = { (void *)(uintptr_t)text.s, text.n };
	struct msghdr message = { .msg_iov = &part, .msg_iovlen = 1, .msg_control = rights,
		.msg_controllen = CMSG_SPACE(bytes) };
	struct cmsghdr *head = CMSG_FIRSTHDR(&message);
	*head = (struct cmsghdr){ .cmsg_len = CMSG_LEN(bytes), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS };
	memcpy(CMSG_DATA(head), fds, bytes);
	return text.n <= REQUEST_BYTES && sendmsg(control, &message, MSG_NOSIGNAL | MSG_DONTWAIT) == (ssize_t)text.n;
}

void fork_add_variables(struct buf *text, char *const *env)
{
	for (size_t i = 0; fork_env_has_clock(env) && i < ROUGH_CLOCK_ENTRIES; i++)
		buf_add(text, env[i], strlen(env[i]) + 1);
	for (char *const *entry = env + find_own_variables(env); *entry; entry++)
		buf_add(text, *entry, strlen(*entry) + 1);
}

bool fork_send_request(int control, char *const *env, const int fds[3])
{
	struct buf text = BUF_EMPTY;
	fork_add_variables(&text, env);
	bool sent = fork_send(control, buf_as_slice(&text), fds, 3);
	buf_done(&text);
	return sent;
}

int64_t fork_receive_number(int control)
{
	int64_t limit = clock_ns() + ANSWER_LIMIT_MS * NS_PER_MS, number;
	for (int64_t left; (left = limit - clock_ns()) > 0;) { /* the simulator's timer interrupts the wait */
		struct pollfd ready = { .fd = control, .events = POLLIN };
		if (poll(&ready, 1, (int)(left / NS_PER_MS) + 1) != 1)
			continue;
		char text[16];
		ssize_t n = recv(control, text, sizeof text, MSG_DONTWAIT);
		return n > 0 && slice_int((struct slice){ text, (size_t)n }, &number) ? number : -1;
	}
	return -1;
}
