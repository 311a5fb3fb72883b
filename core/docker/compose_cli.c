#include "compose_project.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/subprocess.h"
#include "process/guard.h"

enum { REASON_MAX = 700 };

/* --- starting --- */

static int memory_file(struct slice text)
{
	int fd = memfd_create("compose", MFD_CLOEXEC);
	if (fd < 0 || text.n == 0 || pwrite(fd, text.s, text.n, 0) == (ssize_t)text.n)
		return fd;
	close(fd);
	return -1;
}

static pid_t start_compose(const struct compose_cli *cli, const struct compose_command *c, const int fds[3])
{
	const char **argv = xcalloc(json_array_size(c->words) + 3, sizeof *argv);
	size_t n = 0;
	argv[n++] = cli->is_plugin ? "docker" : "docker-compose";
	if (cli->is_plugin)
		argv[n++] = "compose";
	for (size_t i = 0; i < json_array_size(c->words); i++)
		argv[n++] = json_string_value(json_array_get(c->words, i));
	char *host = xasprintf("DOCKER_HOST=%s", cli->host);
	pid_t pid = subprocess_start(&(struct subprocess){ .argv = argv, .in = fds[0], .out = fds[1], .err = fds[2],
		.variables = (const char *[]){ host, "DOCKER_CONTEXT", NULL },
		.own_session = c->guard != NULL, /* dlab handles Ctrl-C, and then ends the whole group */
		.death_signal = SIGTERM, .default_signals = SIGNAL_BIT(SIGPIPE) });
	free(host);
	free(argv);
	return pid;
}

int compose_spawn(struct compose_process *p, const struct compose_cli *cli, struct compose_command c, struct err *e)
{
	int in = memory_file(c.input);
	*p = (struct compose_process){ .out = memory_file(SLICE_NONE), .err = memory_file(SLICE_NONE),
		.leads_group = c.guard != NULL };
	const int kept[] = { in, p->out, p->err }, shown[] = { in, STDERR_FILENO, STDERR_FILENO };
	pid_t pid = in < 0 || p->out < 0 || p->err < 0 ? -1 : start_compose(cli, &c, c.shows_progress ? shown : kept);
	int rc = pid < 0 ? err_errno(e, "cannot start Docker Compose") : 0;
	p->pid = pid < 0 ? 0 : pid;
	if (p->pid && c.guard)
		guard_announce(c.guard, pid);
	if (in >= 0)
		close(in);
	json_decref(c.words);
	return rc;
}

/* --- ending --- */

static void read_file(int fd, struct buf *b)
{
	char piece[4096];
	off_t at = 0;
	for (ssize_t n; b && (n = pread(fd, piece, sizeof piece, at)) > 0; at += n)
		buf_add(b, piece, (size_t)n);
}

/* Compose indents its progress lines, and begins a warning with the time. */
static bool is_reason(const char *line)
{
	return !strchr(" \n", *line) && strncmp(line, "time=\"", strlen("time=\"")) != 0;
}

static int explain_failure(const struct compose_process *p, int status, struct err *e)
{
	struct buf said = BUF_EMPTY, reason = BUF_EMPTY;
	read_file(p->err, &said);
	for (const char *line = buf_cstr(&said); *line && reason.n < REASON_MAX;) {
		size_t n = strcspn(line, "\n");
		if (is_reason(line))
			buf_printf(&reason, "%s%.*s", reason.n ? "; " : "", (int)n, line);
		line += n + (line[n] == '\n');
	}
	if (reason.n == 0) {
		buf_str(&reason, "Compose ");
		child_print_status(&reason, status);
	}
	err_set(e, "%.*s", REASON_MAX, buf_cstr(&reason));
	buf_done(&said);
	buf_done(&reason);
	return -1;
}

static int reap(struct compose_process *p, int options, struct err *e)
{
	int status = 0;
	pid_t ended;
	do
		ended = waitpid(p->pid, &status, options);
	while (ended < 0 && errno == EINTR);
	if (ended == 0)
		return 1;
	p->pid = 0;
	if (ended < 0)
		return err_errno(e, "cannot wait for Docker Compose");
	return status == 0 ? 0 : explain_failure(p, status, e);
}

int compose_poll(struct compose_process *p, struct err *e)
{
	return p->pid ? reap(p, WNOHANG, e) : 0;
}

void compose_stop(struct compose_process *p)
{
	if (p->pid) {
		if (p->leads_group) /* the plugin is a child of `docker` */
			kill(-p->pid, SIGKILL);
		kill(p->pid, SIGKILL);
		reap(p, 0, &(struct err){ "" });
	}
	if (p->out > 0)
		close(p->out);
	if (p->err > 0)
		close(p->err);
	*p = (struct compose_process){ 0 };
}

int compose_run(const struct compose_cli *cli, struct compose_command c, struct buf *out, struct buf *warnings,
	struct err *e)
{
	struct compose_process p;
	int rc = compose_spawn(&p, cli, c, e) == 0 ? reap(&p, 0, e) : -1;
	read_file(p.out, out);
	read_file(p.err, warnings);
	compose_stop(&p);
	return rc;
}

/* --- finding it --- */

/* False if this form of Compose is not installed. */
static bool ask_version(const struct compose_cli *cli, struct buf *version)
{
	const struct compose_command ask = { .words = json_pack("[ss]", "version", "--short") };
	version->n = 0;
	return compose_run(cli, ask, version, NULL, &(struct err){ "" }) == 0;
}

/* Some builds of a current Compose call themselves "dev". */
static bool is_version_1(const char *version)
{
	return strncmp(version + (*version == 'v'), "1.", 2) == 0;
}

int compose_cli_find(struct compose_cli *cli, const char *engine_socket, struct err *e)
{
	static const char advice[] = "install docker-compose-v2 on Ubuntu, or docker-compose on Debian 13. Debian 12 "
		"has no current one, so get it from https://docs.docker.com/compose/install/linux/";
	struct buf version = BUF_EMPTY;
	*cli = (struct compose_cli){ .is_plugin = true, .host = xasprintf("unix://%s", engine_socket) };
	if (!ask_version(cli, &version) || is_version_1(buf_cstr(&version)))
		cli->is_plugin = false;
	int rc = 0;
	if (!cli->is_plugin && !ask_version(cli, &version))
		rc = err_set(e, "Docker Compose is not installed: %s", advice);
	else if (is_version_1(buf_cstr(&version)))
		rc = err_set(e, "docker-compose %.*s is too old, and dlab needs version 2 or later: %s",
			(int)strcspn(version.s, "\n"), version.s, advice);
	buf_done(&version);
	return rc;
}

void compose_cli_done(struct compose_cli *cli)
{
	free(cli->host);
	cli->host = NULL;
}
