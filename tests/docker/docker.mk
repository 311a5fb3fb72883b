.PHONY: test-docker test-docker-netem
NETEM_NODES = broadcast chat exactly-once raft sockets two-phase-commit
test-docker: deps-docker ## test the docker fabric and the dlab image with real containers, one test of each kind (DLAB_SOAK=1: all)
	@$(MAKE) --no-print-directory -j2 $(BUILD)/dlab $(BUILD)/tests/test_contract $(BUILD)/tests/cli/dlab $(BUILD)/tests/bench/node_echo
	@BUILD=$(BUILD) python3 tests/docker/run.py; status=$$?; BUILD=$(BUILD) python3 tests/docker/lab.py && exit $$status

test-docker-netem: deps-docker ## test the network faults on a kernel with netem, in a small virtual machine
	@CC="$(CC)" tests/tools/install.sh netem
	@$(MAKE) --no-print-directory -j2 $(BUILD)/dlab $(BUILD)/tests/test_contract $(NETEM_NODES:%=$(BUILD)/tests/bench/node_%)
	@BUILD=$(BUILD) python3 tests/docker/netem.py
