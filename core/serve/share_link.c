#include "share_link.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>

#define PAUSED_VARIABLE "DLAB_SHARE_PAUSED"

enum { PUBLIC_URL_BYTES = 200 };

bool share_is_paused(void)
{
	return getenv(PAUSED_VARIABLE) != NULL;
}

void share_set_paused(bool is_paused)
{
	if (is_paused)
		setenv(PAUSED_VARIABLE, "1", 1);
	else
		unsetenv(PAUSED_VARIABLE);
}

/* --- the address --- */

bool share_is_valid_url(const char *url)
{
	const char *mark = strstr(url, "://");
	struct slice scheme = { url, mark ? (size_t)(mark - url) : 0 };
	if (!mark || !(slice_is(scheme, "http") || slice_is(scheme, "https")))
		return false;
	for (const char *c = url; *c; c++)
		if (!isalnum((unsigned char)*c) && !strchr("-._~:/[]%@", *c))
			return false;
	return strcspn(mark + strlen("://"), "/:") > 0 && strlen(url) <= PUBLIC_URL_BYTES;
}

static bool has_default_route(const char *interface)
{
	FILE *routes = fopen("/proc/net/route", "re");
	if (!routes)
		return false;
	char line[256], *start = xasprintf("%s\t00000000\t", interface);
	bool found = false;
	while (!found && fgets(line, sizeof line, routes))
		found = strncmp(line, start, strlen(start)) == 0;
	free(start);
	fclose(routes);
	return found;
}

/* 0: unusable. The room is unlikely to be behind a VPN or a container's bridge. */
static int interface_merit(const struct ifaddrs *i)
{
	if (!i->ifa_addr || i->ifa_addr->sa_family != AF_INET || (i->ifa_flags & IFF_LOOPBACK) || !(i->ifa_flags & IFF_UP))
		return 0;
	if ((i->ifa_flags & IFF_POINTOPOINT) || strstr(i->ifa_name, "docker") || strstr(i->ifa_name, "br-"))
		return 1;
	return 2 + has_default_route(i->ifa_name);
}

static void print_own_address(struct buf *out)
{
	char address[INET_ADDRSTRLEN] = "localhost";
	struct ifaddrs *interfaces;
	int best = 0;
	if (getifaddrs(&interfaces) != 0)
		interfaces = NULL;
	for (const struct ifaddrs *i = interfaces; i; i = i->ifa_next) {
		int merit = interface_merit(i);
		if (merit <= best)
			continue;
		best = merit;
		inet_ntop(AF_INET, &((const struct sockaddr_in *)i->ifa_addr)->sin_addr, address, sizeof address);
	}
	freeifaddrs(interfaces);
	buf_str(out, address);
}

char *share_url(const char *public_url, const char *host, int port)
{
	struct buf url = BUF_EMPTY;
	buf_str(&url, public_url ? public_url : "http://");
	if (!public_url) {
		if (host)
			buf_printf(&url, strchr(host, ':') ? "[%s]" : "%s", host);
		else
			print_own_address(&url);
		buf_printf(&url, ":%d", port);
	}
	buf_printf(&url, "%s%s/", url.s[url.n - 1] == '/' ? "" : "/", share_token());
	return url.s;
}
