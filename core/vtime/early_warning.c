#include "early_warning.h"

#include <stdio.h>

static struct warning_listener listener;

void early_warning_listen(struct warning_listener l)
{
	listener = l;
}

void early_warning(const char *fmt, ...)
{
	char text[400];
	va_list ap;
	if (!listener.warn)
		return;
	va_start(ap, fmt);
	vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	listener.warn(listener.ctx, text);
	listener.warn = NULL;
}
