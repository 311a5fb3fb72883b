#include "pod_shell.h"

#include <stdlib.h>

#include "base/subprocess.h"
#include "docker/compose_project.h"
#include "docker/docker_sweep.h"

/* $0 is the container's name. The status of the user's last command is not a failure of `docker exec`. */
static const char shell_script[] =
	"printf '\\n%s\\n' \"This is the network of $HOSTNAME, in the container $0.\"\n"
	"echo 'The cluster keeps running. Type exit to return to the dashboard. Try:'\n"
	"for try in 'nft list ruleset' 'tc -s qdisc' 'ping NODE' 'tcpdump -A udp'; do\n"
	"  command -v ${try%% *} >/dev/null || try=\"($try: this image was built without it)\"\n"
	"  echo \"    $try\"\n"
	"done\n"
	"PS1='\\h# ' bash --norc\n"
	"exit 0\n";

/* The name of the agent's container, which the caller frees; NULL and an error. */
static char *find_agent(struct docker *d, pid_t owner, const char *node, struct err *e)
{
	json_t *list = NULL;
	/* The filter is {"name":["^/?dlab-OWNER-"],"label":["org.dlab.role=agent","org.dlab.node=NODE"]}. */
	if (docker_do(d, "GET", NULL, &list, e,
			"/containers/json?filters=%%7B%%22name%%22%%3A%%5B%%22%%5E/%%3Fdlab-%ld-%%22%%5D%%2C"
			"%%22label%%22%%3A%%5B%%22%s%%3Dagent%%22%%2C%%22%s%%3D%s%%22%%5D%%7D",
			(long)owner, DOCKER_LABEL_ROLE, DOCKER_LABEL_NODE, node) != 0)
		return NULL;
	const char *name = container_name(json_array_get(list, 0));
	char *copy = *name ? xstrdup(name) : NULL;
	if (!copy)
		err_set(e, "the containers of %s are not running", node);
	json_decref(list);
	return copy;
}

static int run_docker_exec(const char *socket, const char *agent, struct err *e)
{
	char *host = xasprintf("unix://%s", socket);
	const char *const argv[] = { "docker", "-H", host, "exec", "-it", "-w", "/dev/shm", agent,
		"bash", "-c", shell_script, agent, NULL };
	int status = subprocess_run(&(struct subprocess){ .argv = argv, .death_signal = SIGTERM });
	free(host);
	if (status == SUBPROCESS_NO_FORK)
		return err_errno(e, "cannot start a shell");
	if (status == SUBPROCESS_NO_EXEC)
		return err_set(e, "a shell in %s needs the docker command", agent);
	return status == 0 ? 0 : err_set(e, "`docker exec -it %s bash` failed", agent);
}

int pod_shell(pid_t owner, const char *node, struct err *e)
{
	struct docker *d = docker_open(e);
	char *agent = d ? find_agent(d, owner, node, e) : NULL;
	int rc = agent ? run_docker_exec(docker_socket(d), agent, e) : -1;
	free(agent);
	docker_close(d);
	return rc;
}
