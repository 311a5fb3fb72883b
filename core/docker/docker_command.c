#include "docker_command.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "sandbox/box.h"
#include "docker_api.h"
#include "docker_image.h"
#include "docker_pods.h"
#include "docker_sweep.h"

enum { MEMORY_MB = 2048, THREADS = 512, LOOK_EVERY_MS = 500 };

/* Its errors are to stand among what it says. */
static json_t *words_of(char *const *argv)
{
	json_t *words = json_pack("[s, s, s]", "-c", "exec \"$@\" 2>&1", "command");
	for (char *const *word = argv; *word; word++)
		json_array_append_new(words, json_string(*word));
	return words;
}

static json_t *body_of(const char *image, const char *source, const char *folder, char *const *argv, bool rootless)
{
	char user[32];
	snprintf(user, sizeof user, "%u:%u", rootless ? 0 : geteuid(), rootless ? 0 : getegid());
	json_t *host = pods_limits(MEMORY_MB, THREADS,
		json_pack("[{s:s, s:s, s:s}]", "Type", "bind", "Source", source, "Target", folder));
	json_object_set_new(host, "NetworkMode", json_string("none"));
	json_object_set_new(host, "Tmpfs", json_pack("{s:s}", "/tmp", "size=1g,mode=1777,exec"));
	return json_pack("{s:s, s:[s], s:o, s:s, s:s, s:[s], s:b, s:b, s:o, s:o}", "Image", image ? image : AGENT_IMAGE,
		"Entrypoint", "sh", "Cmd", words_of(argv), "User", user, "WorkingDir", folder, "Env", "HOME=/tmp",
		"AttachStdout", 1, "AttachStderr", 1, "Labels", docker_labels("command", "command", NULL, "command"),
		"HostConfig", host);
}

/* Until it ends, or writes too much. */
static void write_down(int fd, const char *folder, FILE *log)
{
	struct talk said = { .fd = fd };
	struct pollfd p = { .fd = fd, .events = POLLIN };
	struct slice line;
	const char *too_much = NULL;
	int64_t look = 0;
	while (!too_much && (poll(&p, 1, LOOK_EVERY_MS) == 0 || talk_read(&said))) {
		while (talk_next(&said, &line))
			fprintf(log, "%.*s\n", SLICE_ARG(line));
		fflush(log);
		if (clock_ns() < look) /* to look through the folder takes longer than to read */
			continue;
		too_much = box_overflow(folder, fileno(log));
		look = clock_ns() + LOOK_EVERY_MS * NS_PER_MS;
	}
	if (too_much)
		fprintf(log, "\n%s\n", too_much);
	talk_done(&said);
}

/* Its exit status. */
static int run(struct docker *d, const char *id, const char *folder, int log, struct err *e)
{
	struct err ignored;
	json_t *ended = NULL;
	int fd = docker_attach(d, id, e);
	if (fd < 0)
		return -1;
	FILE *out = fdopen(fcntl(log, F_DUPFD_CLOEXEC, 0), "a");
	int rc = !out ? err_errno(e, "cannot open the command's log") :
		docker_do(d, "POST", NULL, NULL, e, "/containers/%s/start", id);
	if (rc == 0)
		write_down(fd, folder, out);
	close(fd); /* the engine ends no container whose words it cannot get rid of */
	if (rc == 0) {
		docker_do(d, "POST", NULL, NULL, &ignored, "/containers/%s/kill", id);
		rc = docker_do(d, "POST", NULL, &ended, e, "/containers/%s/wait", id);
	}
	if (out)
		fclose(out);
	rc = rc == 0 ? (int)json_get_int(ended, "StatusCode", 1) : -1;
	json_decref(ended);
	return rc;
}

int docker_command(const char *image, const char *folder, char *const *argv, int log, struct err *e)
{
	struct err ignored;
	json_t *made = NULL;
	struct docker *d = docker_open(e);
	struct engine_features engine;
	int rc = -1;
	json_t *own_container = d ? own_container_inspect(d) : NULL;
	char *source = d ? own_container_host_path(own_container, folder, e) : NULL;
	if (source && docker_features(d, &engine, e) == 0 && docker_prepare_images(d, image, e) == 0)
		rc = docker_do(d, "POST", body_of(image, source, folder, argv, engine.rootless), &made, e,
			"/containers/create");
	free(source);
	json_decref(own_container);
	if (rc == 0) {
		const char *id = json_get_string(made, "Id", "");
		rc = run(d, id, folder, log, e);
		docker_do(d, "DELETE", NULL, NULL, &ignored, "/containers/%s?force=1&v=1", id);
	}
	json_decref(made);
	docker_close(d);
	return rc;
}
