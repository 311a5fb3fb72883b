/* page_routes.h - what a browser gets: the page (client_page.html, .css and .js), and below /page/ its data.
 *
 *   /page/lab     the nodes, and the forms, reads and types of page_requests.h
 *   /page/state   the visitor's node, its feeds (page_feeds.h) and any broken rule; with ?all, every node's feeds.
 *                 The header Dlab-Events names the visitor's own requests.
 *
 * The page sends its requests to /page/NODE/TYPE. All of its links are relative, so they keep a shared run's token. */
#ifndef DLAB_PAGE_ROUTES_H
#define DLAB_PAGE_ROUTES_H

#include "audience.h"

#define PAGE_PREFIX "/page/"

/* Answers a GET request. False if it is for none of these routes. */
bool page_serve(struct audience *, struct http_request *);

#endif
