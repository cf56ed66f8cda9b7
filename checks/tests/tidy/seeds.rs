//! Every property test has a fixed seed, so that a commit always gets the same verdict.

use checks::tree::{Source, assert_tidy, sources};

#[test]
fn property_tests_have_fixed_seeds() {
    assert_tidy(sources().iter().filter_map(unseeded).collect());
}

fn unseeded(source: &Source) -> Option<String> {
    let blocks = || source.lines().filter(|(_, line)| line.trim_start().starts_with("proptest!"));
    let (line, _) = blocks().next().filter(|_| source.is("rs"))?;
    let what = "give each property test a config with `rng_seed: RngSeed::Fixed(1)`";
    let configs = source.text.matches("proptest_config(").count();
    let is_seeded = configs >= blocks().count() && source.text.contains("RngSeed::Fixed(");
    (!is_seeded).then(|| source.finding(line, what))
}

#[test]
fn a_property_test_without_a_seed_is_found() {
    let found = |config: &str| unseeded(&Source::new("a.rs", &format!("proptest! {{ {config} }}")));
    assert!(found("").is_some());
    assert!(found("#![proptest_config(ProptestConfig::with_cases(9))]").is_some());
    assert_eq!(found("#![proptest_config(Config { rng_seed: RngSeed::Fixed(1) })]"), None);
}
