#include "page_feeds.h"

#include <stdlib.h>

#include "base/array.h"
#include "base/compare.h"
#include "trace/canon.h"

struct post {
	uint64_t call_seq, ack_seq; /* 0: not acknowledged */
	int node;
	bool is_refused;
	json_t *item; /* owned */
};

/* From the surest evidence that a list has a post to the weakest. */
enum standing { ACKED_HERE, ACKED_ELSEWHERE, UNACKED, STANDINGS };

/* The posts that have an equal item and may be in a list, and how many of them precede a given one. */
struct equal_posts {
	int all[STANDINGS], earlier[STANDINGS];
};

void page_posts_init(struct page_posts *posts, const struct served_requests *requests)
{
	*posts = (struct page_posts){ .play = requests->play };
	for (const struct page_request *r = requests->lab ? requests->lab->page : NULL; r && r->type; r++)
		if (r->appends_to)
			posts->declared = r;
}

void page_posts_done(struct page_posts *posts)
{
	for (size_t i = 0; i < posts->count; i++)
		json_decref(posts->post[i].item);
	free(posts->post);
}

/* --- reading the trace --- */

static int compare_call_seq(const void *key, const void *post)
{
	uint64_t wanted = *(const uint64_t *)key, seq = ((const struct post *)post)->call_seq;
	return (wanted > seq) - (wanted < seq);
}

static struct post *post_sent_at(const struct page_posts *posts, uint64_t seq)
{
	return posts->count ? bsearch(&seq, posts->post, posts->count, sizeof *posts->post, compare_call_seq) : NULL;
}

static void add_post(struct page_posts *posts, const struct event *e)
{
	json_t *body = json_loadb(e->text.s, e->text.n, JSON_ALLOW_NUL, NULL);
	HEAP_APPEND(posts->post, posts->count, posts->capacity, (struct post){ .call_seq = e->seq, .node = e->dst,
		.item = json_incref(json_get(body, posts->declared->post)) });
	json_decref(body);
}

static void note_reply_to_post(struct post *post, const struct event *e, struct slice type)
{
	int64_t code;
	if (!post || post->ack_seq)
		return;
	if (!slice_is(type, "error"))
		post->ack_seq = e->seq;
	else if (slice_int(json_member(e->text, "code"), &code))
		post->is_refused = proto_error_definite((int)code);
}

static void scan_posts(struct page_posts *posts)
{
	const struct trace *trace = posts->play->trace;
	while (posts->scanned < trace_count(trace)) {
		const struct event *e = trace_at(trace, ++posts->scanned);
		bool is_request = (e->kind == EVENT_CALL || e->kind == EVENT_SEND) &&
			lane_is_client(&posts->play->lanes, e->src);
		if (is_request && slice_is(trace_type_name(trace, e->type), posts->declared->type))
			add_post(posts, e);
		else if (e->kind == EVENT_REPLY)
			note_reply_to_post(post_sent_at(posts, e->request), e, trace_type_name(trace, e->type));
	}
}

/* --- matching posts with items --- */

static enum standing standing_of(const struct post *post, const struct posted_list *list)
{
	if (!post->ack_seq || post->ack_seq > list->reply_seq)
		return UNACKED;
	return post->node == list->node ? ACKED_HERE : ACKED_ELSEWHERE;
}

/* Unacknowledged posts come last. */
static uint64_t delivery_order(const struct post *post, const struct posted_list *list)
{
	return standing_of(post, list) == UNACKED ? list->reply_seq + post->call_seq : post->ack_seq;
}

static struct equal_posts count_equal_posts(const struct page_posts *posts, const struct post *post,
	const struct posted_list *list)
{
	struct equal_posts equal = { 0 };
	for (const struct post *other = posts->post; other < posts->post + posts->count; other++) {
		if (other->is_refused || other->call_seq > list->reply_seq || !json_equal(other->item, post->item))
			continue;
		equal.all[standing_of(other, list)]++;
		equal.earlier[standing_of(other, list)] += delivery_order(other, list) < delivery_order(post, list);
	}
	return equal;
}

static int count_copies(const json_t *items, const json_t *item)
{
	int copies = 0;
	for (size_t i = 0; i < json_array_size(items); i++)
		copies += json_equal(json_array_get(items, i), item);
	return copies;
}

static int64_t index_of_copy(const json_t *items, const json_t *item, int copy)
{
	for (size_t i = 0; i < json_array_size(items); i++)
		if (json_equal(json_array_get(items, i), item) && copy-- == 0)
			return (int64_t)i;
	return POST_IS_ABSENT;
}

/* The list's copies go to the posts by their standing. If only some of the unacknowledged posts have arrived, nothing
 * says which. Copies from an earlier run (--data) precede all posts. */
static int64_t place_post(const struct page_posts *posts, const struct post *post, const struct posted_list *list)
{
	struct equal_posts equal = count_equal_posts(posts, post, list);
	enum standing standing = standing_of(post, list);
	int copies = count_copies(list->items, post->item);
	int from_elsewhere = int_max(0, copies - equal.all[ACKED_HERE]);
	int unexplained = from_elsewhere - equal.all[ACKED_ELSEWHERE], surplus = unexplained - equal.all[UNACKED];
	if (standing == ACKED_ELSEWHERE && equal.earlier[ACKED_ELSEWHERE] >= from_elsewhere)
		return POST_IS_ABSENT;
	if (standing == UNACKED && unexplained <= 0)
		return POST_IS_ABSENT;
	if (standing == UNACKED && (surplus < 0 || posts->play->cluster.earlier_runs))
		return POST_IS_UNCERTAIN;
	int earlier = equal.earlier[ACKED_HERE] + int_min(equal.earlier[ACKED_ELSEWHERE], from_elsewhere) +
		equal.earlier[UNACKED];
	return index_of_copy(list->items, post->item, int_max(0, surplus) + earlier);
}

int64_t page_posts_find(struct page_posts *posts, uint64_t call_seq, const struct posted_list *list)
{
	if (!posts->declared || posts->play->full_trace)
		return POST_IS_UNCERTAIN;
	scan_posts(posts);
	const struct post *post = post_sent_at(posts, call_seq);
	if (!post || post->is_refused || call_seq > list->reply_seq)
		return POST_IS_UNCERTAIN;
	return place_post(posts, post, list);
}
