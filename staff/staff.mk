# The commands for the course's staff, which are not handed out. The Makefile includes this file,
# and defines CARGO, LAB and OPTIONS.

# Clippy, the unit tests and the staff's own program share an unoptimized build. With optimization,
# they would take three times as long to compile. (`make unit-tests UNOPTIMIZED=` tests the kit as
# students run it.)
UNOPTIMIZED = --profile first

# The first build shows its progress.
STAFF = $(CARGO) run $(UNOPTIMIZED) $$(test -x '$(TARGET)/first/staff' && echo --quiet) \
	--package staff --

.PHONY: bench check check-course check-seeds example exercise grade handout packages quick reached
.PHONY: check-handouts check-reference check-sources check-zoo
.PHONY: selftest staff-help unit-tests zoo zoo-correct zoo-schedules

help: staff-help

staff-help:
	@echo "For staff (docs/for-staff.md):"
	@echo "make check            check everything: formatting, clippy, docs, unit tests, all labs"
	@echo "make quick            check the most important things in two minutes"
	@echo "make unit-tests       run all tests except the graded ones"
	@echo "make handout DIR=../my-raft   make the tree that students receive"
	@echo "                      (THROUGH=2B: filled in up to a part; GIT=1: as a Git repository)"
	@echo "make exercise BUG=17 DIR=../hunt   make a tree with a planted bug for a student to find"
	@echo "make grade DIRS=\"../alice ../bob.zip\" PARTS=2   grade submissions, or a class: DIRS=../class"
	@echo "                      (RULES=grade.toml: by your own rules; OUT=folder; JOBS=2)"
	@echo "make check-course     check every tree that can be handed out (THROUGH=2B: only that one;"
	@echo "                      THROUGH=2026.1: a solution of that kit; FULL=1: real threads, too)"
	@echo "make packages         check that others can build the kit's packages and install its programs"
	@echo "make selftest         check that the graded tests catch broken solutions"
	@echo "make reached          record which situations the reference reaches (SEEDS=200)"
	@echo "make zoo              measure which tests catch the planted bugs, and write docs/zoo, in two"
	@echo "                      hours (NAMES=3B or \"votes-twice\"; SEEDS=200: writes nothing;"
	@echo "                      KEPT=1: accepts earlier results)"
	@echo "make zoo-correct      check that correct variations pass (SEEDS=300, NAMES=\"naive actor\")"
	@echo "make zoo-schedules    compare the ways to order threads and messages (SEEDS, NAMES)"
	@echo "make bench            compare the kit's speed with others (COURSE=folder of the Go kit;"
	@echo "                      HISTORIES=folder: check the histories in its verdicts.tsv, too)"
	@echo
	@echo "For students and staff:"

bench:
	$(if $(HISTORIES),HISTORIES='$(abspath $(HISTORIES))') \
		$(if $(COURSE),COURSE='$(abspath $(COURSE))') \
		$(CARGO) bench -p staff --features simulators
	$(CARGO) build --release --quiet --package raftlab
	'$(TARGET)/release/raftlab-cluster' --data=target/cluster-bench --bench

handout:
	@$(STAFF) handout $(if $(THROUGH),--through='$(THROUGH)') $(if $(filter-out 0,$(GIT)),--git) \
		$(if $(DIR),'$(DIR)')

exercise:
	@$(STAFF) exercise $(if $(BUG),--bug='$(BUG)') $(if $(DIR),'$(DIR)')

# DIRS is treated like FILE: names may contain spaces and brackets.
grade: override FILE = $(DIRS)
grade:
	@$(STAFF) grade $(foreach part,$(PARTS),--part='$(part)') $(if $(RULES),--rules='$(RULES)') \
		$(if $(OUT),--out='$(OUT)') $(if $(JOBS),--jobs='$(JOBS)') $(THE_FILE)

FULL_CHECK = $(if $(filter-out 0,$(FULL)),--full)

check-course:
	@$(STAFF) check-course $(if $(THROUGH),--through='$(THROUGH)') $(FULL_CHECK) \
		$(if $(SEEDS),--seeds='$(SEEDS)')

selftest:
	@$(STAFF) selftest $(if $(SEEDS),--seeds='$(SEEDS)')

reached:
	@$(STAFF) reached $(if $(SEEDS),--seeds='$(SEEDS)')

ZOO = $(if $(SEEDS),--seeds='$(SEEDS)') $(NAMES)

zoo:
	@$(STAFF) zoo bugs $(if $(filter-out 0,$(KEPT)),--kept) $(ZOO)

zoo-correct:
	@$(STAFF) zoo correct $(ZOO)

zoo-schedules:
	@$(STAFF) zoo schedules $(ZOO)

# The other targets for which labrt must compile.
OTHER_TARGETS = aarch64-apple-darwin x86_64-pc-windows-msvc

# The checks to run before each commit. Most tests in `tests` folders are left out, because they
# take longer.
quick:
	$(CARGO) fmt --all --check
	$(CARGO) clippy $(UNOPTIMIZED) --workspace --all-targets -- -D warnings
	$(CARGO) test $(UNOPTIMIZED) --workspace --lib --bins --test tidy
	@$(LAB) test --seeds=5 2 5 beyond-2
	@$(LAB) test --seeds=2 3
	@$(LAB) test --seeds=1 4

# The graded tests are left out, because the runner runs them. (Each command is for the whole
# workspace. For a few packages, Cargo would compile the kit again, with other features.)
unit-tests:
	$(CARGO) test $(UNOPTIMIZED) --workspace --lib --bins --test failing
	$(CARGO) test $(UNOPTIMIZED) --workspace $(addprefix --exclude ,$(call TESTS_OF,)) --test '*'
	$(CARGO) test $(UNOPTIMIZED) --workspace --doc

# The packages that others may want to use, with all the packages of the kit that they depend on,
# and the packages with programs. (raftlab depends on the students' crates, which are not
# published.)
PACKAGED = labdisk labgob labrpc labrt linear trace
INSTALLED = linear raftlab

# Each package is built from its own contents, in a new folder. If the folder were reused, Cargo
# would mistake a package for the previous one with the same version, and build the old files. The
# programs are built from the last commit, because nobody can install anything else. They are not
# optimized.
packages: PACKAGES = $(CURDIR)/target/packages
packages:
	mkdir -p '$(PACKAGES)/elsewhere'
	@if [ "$$($(CARGO) --version | cut -d. -f2)" -ge 90 ]; then \
		build=$$(mktemp -d '$(PACKAGES)/build.XXXXXX'); \
		$(CARGO) package --quiet --allow-dirty --target-dir "$$build" $(PACKAGED:%=-p %); \
		ended=$$?; rm -r "$$build"; exit $$ended; \
	else \
		echo "NOTICE: packages that depend on each other need Cargo 1.90, so they are not built."; \
	fi
	commit=$$(git rev-parse HEAD); cd '$(PACKAGES)/elsewhere'; build=$$(mktemp -d ../build.XXXXXX); \
		$(CARGO) install --quiet --locked --force --profile first \
		--git 'file://$(CURDIR)' --rev "$$commit" \
		--root . --target-dir "$$build" $(INSTALLED); \
		ended=$$?; rm -r "$$build"; exit $$ended
	@for program in '$(PACKAGES)'/elsewhere/bin/*; do "$$program" --version || exit 1; done
	@$(MAKE) --no-print-directory example

# The example from docs/any-threads.md in a separate folder, with the kit from the last commit.
example: EXAMPLE = $(CURDIR)/target/packages/example
example:
	rm -rf '$(EXAMPLE)'; mkdir -p '$(EXAMPLE)'
	git archive HEAD:kit/plain/example | tar x -C '$(EXAMPLE)'
	@kit="git = \"file://$(CURDIR)\", rev = \"$$(git rev-parse HEAD)\""; \
		cd '$(EXAMPLE)' && sed "s|path = \"\.\.[^\"]*\"|$$kit|" Cargo.toml >new.toml && \
		mv new.toml Cargo.toml || exit; \
		sh threadpool.sh "$$kit"; case $$? in \
			0) $(CARGO) test --quiet;; \
			3) echo "NOTICE: threadpool cannot be fetched, so the example is not tested.";; \
			*) exit 1;; \
		esac

# Tests with crashes and snapshots, for Raft and for a service.
BETWEEN_PROCESSES = persist_1_2c snapshot_install_crash_2d one_partition_3a snapshot_rpc_3b

# How `staff` compiles the trees that it makes. Few seeds run in them, so more optimization would
# take longer than it saves. A full check also runs tests with time limits.
OPTIMIZED_LESS = $(if $(FULL_CHECK),,CARGO_PROFILE_DEV_OPT_LEVEL=1)

MAKE_NEXT = $(MAKE) --no-print-directory

# Makes the targets at the same time, except in a full check: its handouts run on real threads.
SIDE_BY_SIDE = $(MAKE_NEXT) $(if $(FULL_CHECK),-j1,-j)

# Tests on real threads mostly wait, and many other steps use one core, so steps run side by side.
# Cargo locks its folder while it compiles, so the reference's tests use a copy of the runner
# instead of starting it through Cargo. (The trees that `staff` makes cannot start from a copy of
# this tree's build: their runner would still look for the guide and the sources here.)
check:
	$(CARGO) fmt --all --check
	@$(MAKE_NEXT) book
	@$(LAB) --version && install '$(TARGET)/first/lab' target/check-lab
	@$(SIDE_BY_SIDE) idle-check-sources check-reference LAB=target/check-lab
	@$(SIDE_BY_SIDE) idle-check-handouts unit-tests
	@$(SIDE_BY_SIDE) idle-packages check-zoo

# Makes a target, and prints its output in one piece at the end.
logged-%: force
	@$(MAKE_NEXT) $* >target/$*.log 2>&1; ended=$$?; cat target/$*.log; exit $$ended

# Makes a target in the time that other programs leave idle. It may have to wait for a core, so it
# may only compile and simulate, with a patient watchdog.
idle-%: force
	@LAB_WATCHDOG=120 nice -n 19 $(MAKE_NEXT) logged-$*

check-sources:
	$(CARGO) clippy $(UNOPTIMIZED) --workspace --all-targets --features staff/simulators -- \
		-D warnings
	RUSTDOCFLAGS='-D warnings' $(CARGO) doc $(UNOPTIMIZED) --no-deps --workspace
	@for target in $(OTHER_TARGETS); do \
		if rustup target add $$target 2>/dev/null; then \
			$(CARGO) clippy $(UNOPTIMIZED) -p labrt --target $$target -- -D warnings || exit 1; \
		else \
			echo "NOTICE: $$target cannot be added here, so labrt is not checked for it."; \
		fi; \
	done
	$(CARGO) test $(UNOPTIMIZED) --workspace --lib --bins --test failing --no-run

check-reference:
	@$(SIDE_BY_SIDE) logged-chaos check-seeds FOR=1m
	@$(call WITHOUT_SECOND_CHANCE,--json='$(JSON)' --mode=process $(BETWEEN_PROCESSES))
	@$(call WITHOUT_SECOND_CHANCE,$(OPTIONS) 2 5)
	@$(call WITHOUT_SECOND_CHANCE,$(OPTIONS) 3)
	@$(call WITHOUT_SECOND_CHANCE,$(OPTIONS) 4)

# The runner repeats a run that fails while other programs use the cores, as the compiler does here.
# That would hide a rare failure.
check-reference: override JSON := $(or $(JSON),target/check.json)
WITHOUT_SECOND_CHANCE = $(LAB) test $1 && if [ "$$(grep -c '"busy"' '$(JSON)')" != 0 ]; then \
	echo "A test passed only when it ran again: see BUSY above." >&2; exit 1; fi

check-zoo:
	@$(OPTIMIZED_LESS) $(STAFF) selftest --today
	@$(STAFF) zoo check
	@$(OPTIMIZED_LESS) $(STAFF) zoo correct --today --seeds=10
	@$(OPTIMIZED_LESS) $(STAFF) zoo bugs --today

check-handouts:
	@$(OPTIMIZED_LESS) $(STAFF) check-course $(or $(FULL_CHECK),--today)

# The reference is simulated with few seeds, because they are the same each time. `make sim-2
# SEEDS=1000` looks for rare failures.
check-seeds:
	@$(LAB) test --seeds=10 2 5 beyond-2
	@$(LAB) test --seeds=5 3
	@$(LAB) test --seeds=3 4
	@$(LAB) test --seeds=5 --check=determinism 2 5
	@$(LAB) test --seeds=2 --check=determinism 3
	@$(LAB) test --seeds=1 --check=determinism 4
