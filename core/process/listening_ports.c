#include "listening_ports.h"

#include <dirent.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "proc_tree.h"

enum { DOCKER_RESOLVER = 0x7f00000b, WORD_DIGITS = 8 };

static int rank_of(struct listening_port p)
{
	return !p.is_tcp << 16 | p.number;
}

/* A port that has several sockets appears once. */
void listening_ports_insert(struct listening_ports *all, struct listening_port port)
{
	int i = 0;
	while (i < all->n && rank_of(all->at[i]) < rank_of(port))
		i++;
	if (i < all->n && rank_of(all->at[i]) == rank_of(port)) {
		all->at[i].scope = port.scope < all->at[i].scope ? port.scope : all->at[i].scope;
	} else if (i < LISTENING_PORTS_MAX) {
		all->n += all->n < LISTENING_PORTS_MAX;
		memmove(&all->at[i + 1], &all->at[i], (size_t)(all->n - 1 - i) * sizeof port);
		all->at[i] = port;
	}
}

void listening_ports_add(struct listening_ports *all, bool is_tcp, struct in6_addr ip, int number)
{
	bool is_ipv4 = IN6_IS_ADDR_V4MAPPED(&ip);
	enum port_scope scope = is_ipv4 ? PORT_OPEN : PORT_IPV6;
	if (IN6_IS_ADDR_LOOPBACK(&ip) || (is_ipv4 && ip.s6_addr[12] == IN_LOOPBACKNET))
		scope = PORT_LOOPBACK;
	if (!is_ipv4 || ip.s6_addr32[3] != htonl(DOCKER_RESOLVER))
		listening_ports_insert(all, (struct listening_port){ is_tcp, scope, number });
}

/* An IPv6 socket may take IPv4 as well, so that scope is not mentioned. */
void listening_ports_print(struct buf *b, const struct listening_ports *all)
{
	for (int i = 0; i < all->n; i++) {
		const struct listening_port *p = &all->at[i];
		if (i > 0)
			buf_str(b, i + 1 < all->n ? ", " : " and ");
		buf_printf(b, "%s port %d%s", p->is_tcp ? "TCP" : "UDP", p->number,
			p->scope == PORT_LOOPBACK ? " of localhost" : "");
	}
}

/* --- the kernel's tables (proc_net(5)) --- */

static bool process_has_socket(pid_t pid, ino_t inode)
{
	char path[64];
	struct stat st;
	bool found = false;
	snprintf(path, sizeof path, "/proc/%d/fd", (int)pid);
	DIR *descriptors = opendir(path);
	for (const struct dirent *entry; descriptors && !found && (entry = readdir(descriptors));)
		found = fstatat(dirfd(descriptors), entry->d_name, &st, 0) == 0 && S_ISSOCK(st.st_mode) && st.st_ino == inode;
	if (descriptors)
		closedir(descriptors);
	return found;
}

static bool tree_has_socket(pid_t root, ino_t inode)
{
	pid_t pids[PROC_TREE_MAX];
	for (size_t i = 0, n = proc_tree_list(root, pids); i < n; i++)
		if (process_has_socket(pids[i], inode))
			return true;
	return false;
}

/* One or four words, each in the machine's byte order. */
static struct in6_addr parse_address(const char *digits)
{
	struct in6_addr ip = { .s6_addr32 = { 0, 0, htonl(0xffff), 0 } };
	size_t words = strlen(digits) / WORD_DIGITS;
	for (size_t i = 0; i < words; i++) {
		char word[WORD_DIGITS + 1] = "";
		memcpy(word, digits + i * WORD_DIGITS, WORD_DIGITS);
		ip.s6_addr32[ARRAY_LEN(ip.s6_addr32) - words + i] = (uint32_t)strtoul(word, NULL, 16);
	}
	return ip;
}

static void read_table(struct listening_ports *all, const char *name, pid_t owner)
{
	char path[64], line[256], address[4 * WORD_DIGITS + 1], port[8], state[8], inode[24];
	bool is_tcp = name[0] == 't';
	if (owner)
		snprintf(path, sizeof path, "/proc/%d/net/%s", (int)owner, name);
	else
		snprintf(path, sizeof path, "/proc/net/%s", name);
	FILE *table = fopen(path, "re");
	while (table && fgets(line, sizeof line, table)) {
		if (sscanf(line, "%*s %32[0-9A-F]:%7s %*s %7s %*s %*s %*s %*s %*s %23s", address, port, state, inode) != 4)
			continue;
		bool waits = strtol(state, NULL, 16) == (is_tcp ? TCP_LISTEN : TCP_CLOSE);
		if (waits && (!owner || tree_has_socket(owner, strtoull(inode, NULL, 10))))
			listening_ports_add(all, is_tcp, parse_address(address), (int)strtol(port, NULL, 16));
	}
	if (table)
		fclose(table);
}

void listening_ports_of_process(struct listening_ports *all, pid_t owner)
{
	static const char *const tables[] = { "tcp", "tcp6", "udp", "udp6" };
	for (size_t i = 0; i < ARRAY_LEN(tables); i++)
		read_table(all, tables[i], owner);
}
