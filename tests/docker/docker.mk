.PHONY: docker-test-programs test-docker test-docker-netem
NETEM_NODES = broadcast chat exactly-once raft sockets two-phase-commit
docker-test-programs: $(BUILD)/dlab $(BUILD)/tests/test_contract $(BUILD)/tests/cli/dlab \
	$(patsubst %,$(BUILD)/tests/bench/node_%,echo $(NETEM_NODES))

test-docker: deps-docker ## test the docker fabric and the dlab image with real containers, one test of each kind (DLAB_SOAK=1: all)
	+@$(SUBMAKE) docker-test-programs
	@BUILD=$(BUILD) python3 tests/docker/run.py; status=$$?; BUILD=$(BUILD) python3 tests/docker/compose.py || status=1; \
		BUILD=$(BUILD) python3 tests/docker/lab.py && exit $$status

test-docker-netem: deps-docker deps-netem ## test the network faults on a kernel with netem, in a small virtual machine
	+@$(SUBMAKE) docker-test-programs
	@BUILD=$(BUILD) python3 tests/docker/netem.py
