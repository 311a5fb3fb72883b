/* bank_picture.c - atomic commit: each transfer's outcome, the balances, and the messages that decide. */
#include "field.h"
#include "parts/pictures.h"

enum { TRANSFERS, BALANCES, ACCOUNTS = 6, PARTICIPANTS = 3 };

static const char *owner(const struct observation *o, int64_t account)
{
	return account >= 0 && account < ACCOUNTS ? lane_name(o->lanes, 1 + (int)(account % PARTICIPANTS)) : "?";
}

static void request(const struct observation *o)
{
	int64_t from, to, amount;
	if (!observed(o, "transfer") || !picture_int(o->body, "from", &from) || !picture_int(o->body, "to", &to) ||
		!picture_int(o->body, "amount", &amount))
		return;
	struct chart_column *c = picture_keyed(o, TRANSFERS, o->event->seq,
		chart_printf("%lld from %lld to %lld", (long long)amount, (long long)from, (long long)to).s,
		(int64_t)o->event->seq);
	picture_put(o, c, picture_row(o, TRANSFERS, "participants"), CHART_BLUE,
		chart_printf("%s, %s", owner(o, from), owner(o, to)).s);
	picture_put(o, c, picture_row(o, TRANSFERS, "decision"), CHART_DIM, "no reply yet");
}

static void put_decision(const struct observation *o, struct chart_column *c)
{
	int64_t code = field_int_or(o->body, "code", 0);
	int row = picture_row(o, TRANSFERS, "decision");
	if (observed(o, "transfer_ok"))
		picture_put(o, c, row, CHART_GREEN | CHART_FILLED, "committed");
	else if (code == 22 || code == 11)
		picture_put(o, c, row, CHART_ORANGE | CHART_FILLED, code == 22 ? "aborted: no funds" : "aborted");
	else
		picture_put(o, c, row, CHART_DIM, picture_result(o->body).s);
}

/* Moves the previous read's value up a row. */
static void put_balance(const struct observation *o, int column, const char *name, const char *text)
{
	struct chart_column *c = picture_column(o, BALANCES, name, column);
	int previous = picture_row(o, BALANCES, "previous read"), latest = picture_row(o, BALANCES, "latest read");
	struct chart_text old = chart_cell(c, latest)->text;
	struct observation unmarked = *o;
	unmarked.evidence = false;
	picture_put(&unmarked, c, previous, CHART_DIM, old.s);
	picture_put(o, c, latest, CHART_BLUE | CHART_FILLED, text);
}

static void put_balances(const struct observation *o, struct slice list)
{
	uint64_t total = 0;
	bool complete = true;
	size_t pos = 0;
	for (int account = 0; account < ACCOUNTS; account++) {
		struct slice item;
		int64_t balance = 0;
		complete = complete && json_item_next(list, &pos, &item) && slice_int(item, &balance);
		total += (uint64_t)balance;
		put_balance(o, account, chart_printf("%d on %s", account, owner(o, account)).s,
			complete ? chart_value(item).s : "");
	}
	put_balance(o, ACCOUNTS, "total, of 60000", complete ? chart_printf("%lld", (long long)total).s : "");
}

static void reply(const struct observation *o)
{
	struct chart_column *transfer = chart_find_column(&o->chart->table[TRANSFERS], o->request_seq);
	if (transfer)
		put_decision(o, transfer);
	else if (observed(o, "read_ok"))
		put_balances(o, picture_array(json_member(o->body, "balances")));
}

static bool is_balance_query(const struct observation *o)
{
	return observed(o, "balance") || observed(o, "balance_ok");
}

const struct lab_picture bank_picture = {
	.table = { { "Transactions, and the decisions that clients were told", "transfer", ROWS_NAMED },
		{ "Balances", "account", ROWS_NAMED } },
	.timeline = "The phases: n1 collects votes, then sends its decision", .shows = TIMELINE_MESSAGES | TIMELINE_FIRST,
	.omits = is_balance_query, .request = request, .reply = reply,
};
