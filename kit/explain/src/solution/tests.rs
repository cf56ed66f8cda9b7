use super::*;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use trace::Role;
use transitions::Blame;

/// The view and the facts, with names that are not those of the paper.
const COMMON: &str = "
impl Rpc for Push {
    fn fact(&self) -> Option<Fact> { Some(Fact::AppendEntries { term: self.epoch }) }
    fn reply_fact(reply: &Ack) -> Option<Fact> { Some(Fact::Appended { term: reply.epoch }) }
}
impl Node {
    fn done(&self) -> u64 { self.stable }
    fn view(&self) -> View {
        let role = match self.mode { Mode::Boss => Role::Leader, _ => Role::Follower };
        View {
            current_term: self.epoch,
            role,
            commit_index: self.done(),
            match_index: self.peers.iter().map(|(id, peer)| (*id, peer.has)).collect(),
            ..View::default()
        }
    }
}";

/// The rules that all designs share. A comment marks each line that a test expects.
const RULES: &str = "
impl Node {
    fn on_ack(&mut self, from: usize, ack: Ack) {
        info!(\"{}\", self.stable = 0);
        let end = self.entries.len() + 1; // end
        self.peers[from].has = end; // has
        self.advance();
    }
    fn count(&self) -> usize { self.acks + 1 }
    fn advance(&mut self) {
        if self.count() > self.size / 2 { // count
            self.stable += 1; // stable
        }
    }
    fn on_push(&mut self, push: Push) {
        self.stable = push.stable;
    }
}
#[cfg(test)]
mod tests { fn on_ack(node: &mut Node, ack: Ack) { node.stable = 1; } }";

const WITH_A_GUARD: &str = "
fn send(shared: &Shared) {
    shared.node.lock().on_push(own());
    let ack = shared.end.call(&request);
    let mut node = shared.node.lock(); // step
    node.on_ack(1, ack);
    drop(node);
    shared.node.lock().stable = 9;
}";

const WITH_A_HELPER: &str = "
fn lock(shared: &Shared) -> MutexGuard<'_, Node> {
    shared.node.lock().unwrap() // step
}";

const WITH_AN_OWNER: &str = "
fn run(mut node: Node, jobs: Receiver<Job>) {
    for job in jobs {
        job(&mut node);
        view::show(|| node.view()); // step
    }
}";

fn line_with(text: &str, mark: &str) -> u32 {
    (1..).zip(text.lines()).find(|(_, line)| line.ends_with(mark)).expect("a marked line").0
}

#[test]
fn each_design_leads_to_the_lines_that_write_and_to_what_they_use() {
    for design in [WITH_A_GUARD, WITH_A_HELPER, WITH_AN_OWNER] {
        let text = format!("\u{feff}{COMMON}{RULES}{design}").replace('\n', "\r\n");
        let solution = Solution::of([(String::from("src/lib.rs"), text.clone())].into_iter());
        let places = vec![format!("src/lib.rs:{}", line_with(&text, "// step"))];
        let step = Step { places, ..Step::default() };
        let before = State { role: Role::Leader, matched: vec![(1, 0)], ..State::default() };
        let after = State { commit: 1, matched: vec![(1, 2)], ..before.clone() };
        let message = Some(FactKind::Appended);
        let observed = Observed { message, ..Observed::new(&step, &before, &after, None) };
        for (variable, mark) in [(Variable::Match(1), "// has"), (Variable::Commit, "// stable")] {
            let line = solution.line_of(observed, variable).expect("a line");
            assert_eq!(line.place.line, line_with(&text, mark), "{design}");
        }
        let blames = [
            (Blame::Value(Variable::Match(1)), ["// has", "// end"]),
            // The assignment only carries a decision out, so it comes last.
            (Blame::Decision(Variable::Commit), ["// count", "// stable"]),
        ];
        for (blame, marks) in blames {
            let lines = solution.suspects(blame, Some(observed), message, 3);
            let second = if matches!(blame, Blame::Value(_)) { 1 } else { lines.len() - 1 };
            let shown = [0, second].map(|position| lines[position].place.line);
            assert_eq!(shown, marks.map(|mark| line_with(&text, mark)), "{blame:?} {design}");
            assert!(lines.iter().all(|line| !["count", "view"].contains(&line.function.as_str())));
        }
        assert_eq!(solution.beginning_of(observed).is_some(), design == WITH_A_GUARD);
    }
}

#[test]
fn a_change_never_gets_the_line_of_another_variable() {
    let source = "
impl Raft {
    fn new() {
        let node = Node { image: persister.snapshot(), votes: saved.votes };
        BEGINNING
            View { current_term: node.hard.term, voted_for: node.hard.vote }
        });
    }
    fn tick(&self) {
        let mut node = self.0.lock(); // step
        node.votes += 1;
        node.hard.vote = Some(me);
        node.image = node.disk.snapshot();
        CHANGE // term
    }
}
impl Node {
    fn snapshot(&self, index: Index) { self.hard.term += self.votes; }
}";
    let beginnings =
        ["watch(&it, |it| { let node = it.lock();", "watch(&it, |node| {", "show(|| {"];
    for beginning in beginnings {
        for (change, is_found) in [("node.hard.term += 1;", true), ("raise!(node);", false)] {
            let text = source.replace("BEGINNING", beginning).replace("CHANGE", change);
            let solution = Solution::of([(String::from("a.rs"), text.clone())].into_iter());
            let places = vec![format!("a.rs:{}", line_with(&text, "// step"))];
            let step = Step { places, ..Step::default() };
            let before = State::default();
            let after = State { term: 1, ..State::default() };
            let observed = Observed::new(&step, &before, &after, None);
            let line = solution.line_of(observed, Variable::Term).map(|line| line.place.line);
            assert_eq!(line, is_found.then(|| line_with(&text, "// term")), "{text}");
        }
    }
}

#[test]
fn sources_that_are_missing_or_deeply_nested_have_no_lines() {
    let missing = Solution::read(Path::new("/no/such/folder"), "raft/src/lib.rs:1");
    let nested = format!("fn a() {}{}", "{(".repeat(200), ")}".repeat(200));
    let nested = Solution::of([(String::from("a.rs"), nested)].into_iter());
    for solution in [missing, nested] {
        assert_eq!(solution.suspects(Blame::Call("start"), None, None, 3), []);
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::with_cases(200)
    })]

    #[test]
    fn a_source_without_some_words_gives_only_lines_that_it_has(
        gone in prop::collection::btree_set(0..220_usize, 0..30),
        line in 1..50_u32,
    ) {
        let text = format!("{COMMON}{RULES}{WITH_A_GUARD}");
        let is_kept = |(position, word): &(usize, &str)| {
            !gone.contains(position) || word.contains(['(', ')', '{', '}', '[', ']', '\n'])
        };
        let words = text.split(' ').filter(|word| !word.is_empty()).enumerate().filter(is_kept);
        let text = words.map(|(_, word)| word).collect::<Vec<&str>>().join(" ");
        let solution = Solution::of([(String::from("a.rs"), text.clone())].into_iter());
        let step = Step { places: vec![format!("a.rs:{line}")], ..Step::default() };
        let (before, after) = (State::default(), State { commit: 1, ..State::default() });
        let observed = Some(Observed::new(&step, &before, &after, None));
        let blames = [Blame::Value, Blame::Missing, Blame::Reply, Blame::Restart];
        let blames = blames.map(|blame| blame(Variable::Commit)).into_iter();
        for blame in blames.chain([Blame::Request(FactKind::AppendEntries, Variable::Term)]) {
            for found in solution.suspects(blame, observed, None, 3) {
                let own = text.lines().nth(found.place.line as usize - 1).map(str::trim);
                prop_assert!(own.is_some_and(|own| found.text.starts_with(own)));
            }
        }
    }
}
