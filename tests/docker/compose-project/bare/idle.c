/* The only file of an image without a shell. */
#include <stdio.h>
#include <unistd.h>

int main(void)
{
	puts("idle");
	fflush(stdout);
	pause();
	return 0;
}
