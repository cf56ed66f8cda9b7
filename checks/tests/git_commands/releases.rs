//! The staff push a handout and a fix, and a student pulls the fix.

use crate::bench::Bench;
use crate::shell::{SERVER, Shell};

pub const CASES: &[fn(&Bench)] = &[fixes_arrive_and_the_work_stays];

const FOR_STAFF: &str = "docs/for-staff.md";
const ELECTION: &str = "raft/src/election.rs";
const TYPES: &str = "raft/src/types.rs";

struct Class<'a> {
    bench: &'a Bench,
    /// Stands for the staff's clone of the kit, which is next to the handout.
    staff: Shell,
    handout: Shell,
    student: Shell,
}

impl Class<'_> {
    fn new(bench: &Bench) -> Class<'_> {
        let parent = bench.shell();
        let handout = bench.handout_in(&parent);
        // A hosting service takes the first branch that it gets as the default.
        handout.run(&format!("git init --bare -b \"$(git branch --show-current)\" {SERVER}"));
        let commands = bench.pages.section(FOR_STAFF, "Hand out");
        let (push, clone) = commands.split_at(commands.len() - 1);
        let staff = parent.enter("raftlab");
        staff.follow(push);
        parent.enter("student").follow(clone);
        Class { bench, staff, handout, student: parent.enter("student/my-raft") }
    }

    /// The tests of `handout` check that `make handout GIT=1` makes such a commit.
    fn release(&self, file: &str, fix: &str) {
        self.handout.write(file, &format!("{fix}\n{}", self.handout.read(file)));
        self.handout.commit_all();
        self.staff.follow(&self.bench.pages.section(FOR_STAFF, "Fix the handout"));
    }

    fn pull_without_changes(&self) {
        self.release(TYPES, "// fix 1");
        self.student.follow_blindly(&self.bench.save());
        self.student.follow(&self.bench.pull());
        assert!(self.student.has(TYPES, "// fix 1"));
    }

    fn pull_after_a_save(&self) {
        self.release(ELECTION, "// fix 2");
        self.student.append(ELECTION, "// my solution");
        self.student.follow(&self.bench.save());
        self.student.follow(&self.bench.pull());
        assert!(self.student.has(ELECTION, "// fix 2"));
        assert!(self.student.has(ELECTION, "// my solution"));
    }

    fn pull_with_unsaved_work(&self) {
        self.release(ELECTION, "// fix 3");
        self.student.append(TYPES, "// staged");
        self.student.run("git add raft");
        self.student.append(ELECTION, "// unsaved");
        self.student.follow_blindly(&self.bench.pull());
        self.student.follow(&self.bench.save());
        self.student.follow(&self.bench.pull());
        assert!(self.student.has(ELECTION, "// fix 3"));
        assert!(self.student.has(ELECTION, "// unsaved"));
        assert!(self.student.has(TYPES, "// staged"));
    }

    fn pull_with_a_conflict(&self) {
        self.release(TYPES, "// fix 4");
        self.student.write(TYPES, &format!("// mine\n{}", self.student.read(TYPES)));
        self.student.follow(&self.bench.save());
        self.student.follow_blindly(&self.bench.pull());
        assert!(self.student.has(TYPES, "<<<<<<<"));
        self.student.write(TYPES, &without_markers(&self.student.read(TYPES)));
        self.student.follow(&self.bench.save());
        self.student.follow(&self.bench.pull());
        assert!(self.student.read(TYPES).starts_with("// mine\n// fix 4\n"));
        assert_eq!(self.student.run("git status --short"), "");
    }
}

fn without_markers(text: &str) -> String {
    let is_marker = |line: &str| ["<<<<", "====", ">>>>"].iter().any(|it| line.starts_with(it));
    text.split_inclusive('\n').filter(|line| !is_marker(line)).collect()
}

fn fixes_arrive_and_the_work_stays(bench: &Bench) {
    let class = Class::new(bench);
    class.pull_without_changes();
    class.pull_after_a_save();
    class.pull_with_unsaved_work();
    class.pull_with_a_conflict();
}
