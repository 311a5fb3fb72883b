/* file_register.c - a server for an image that has nothing else. It keeps one value in a file in its working directory.
 * A client sends a line, which replaces the value unless it is empty, and gets the value back. */
#include <fcntl.h>
#include <netinet/in.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

enum { PORT = 9000, VALUE_SIZE = 32 };

int main(void)
{
	const struct sockaddr_in any = { .sin_family = AF_INET, .sin_port = htons(PORT) };
	const char initial[VALUE_SIZE] = "null\n";
	int file = open("value", O_RDWR | O_CREAT, 0600), listener = socket(AF_INET, SOCK_STREAM, 0);
	if (file < 0 || pwrite(file, initial, VALUE_SIZE, 0) < 0 ||
		bind(listener, (const struct sockaddr *)&any, sizeof any) != 0 || listen(listener, SOMAXCONN) != 0) {
		perror("cannot start");
		return 1;
	}
	for (int client; (client = accept(listener, NULL, NULL)) >= 0; close(client)) {
		char value[VALUE_SIZE] = "";
		if (read(client, value, VALUE_SIZE - 1) > 1 && pwrite(file, value, VALUE_SIZE, 0) < 0)
			return 1;
		if (pread(file, value, VALUE_SIZE, 0) > 0)
			dprintf(client, "%s", value);
	}
	return 1;
}
