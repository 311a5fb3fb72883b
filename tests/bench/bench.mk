# --- speed ---
BENCHES = $(addprefix $(BUILD)/tests/bench/,bench_sim bench_store bench_linear bench_screen bench_nodes bench_swim bench_words copy_node \
	node_echo node_broadcast node_raft node_shard node_swim node_mapreduce)

$(BUILD)/tests/bench/bench_%: $(BUILD)/tests/bench/bench_%.o $(BUILD)/libdlab.a
	$(LINK)

$(BUILD)/tests/bench/copy_node: tests/bench/copy_node.c
	@mkdir -p $(@D)
	$(call say,CC,$<)$(CC) -std=c11 -O2 $(WARN) -o $@ $<

# Built as a learner would.
$(BUILD)/tests/bench/node_echo: $(wildcard solutions/echo/c/*)
$(BUILD)/tests/bench/node_broadcast: $(wildcard solutions/broadcast/c/*)
$(BUILD)/tests/bench/node_raft: $(wildcard solutions/raft/c/*)
$(BUILD)/tests/bench/node_swim: $(wildcard solutions/swim/c/*)
$(BUILD)/tests/bench/node_shard: $(wildcard solutions/shard/c/*)
$(BUILD)/tests/bench/node_sockets: $(wildcard solutions/sockets/c/*)
$(BUILD)/tests/bench/node_mapreduce: $(wildcard solutions/mapreduce/c/*)
NODE_DEFINES = -D_GNU_SOURCE
$(BUILD)/tests/bench/node_sockets: NODE_DEFINES = # it has no SDK, and says so itself
$(BUILD)/tests/bench/node_%: core/sdk/c/dlab.h
	@mkdir -p $(@D)
	$(call say,CC,solutions/$*/c)$(CC) -std=c11 $(NODE_DEFINES) -O2 -Icore/sdk/c -o $@ solutions/$*/c/*.c -lm

.PHONY: bench bench-programs
bench-programs: $(BENCHES) $(BUILD)/dlab
bench: bench-programs ## measure speed against the goals (BENCH_FULL=1: 1,000 seeds; ONLY=mapreduce: that part)
	@BUILD=$(BUILD) tests/bench/run.py $(ONLY)
