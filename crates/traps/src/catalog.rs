//! Loads and validates traps in TOML.

use crate::{InvalidTrap, QueryResult, Trap};
use serde::Deserialize;
use std::collections::BTreeSet;
use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::{fs, io};

const BUILT_IN: [&str; 4] = [
    include_str!("../catalog/promql.toml"),
    include_str!("../catalog/search.toml"),
    include_str!("../catalog/kafka.toml"),
    include_str!("../catalog/runtime.toml"),
];
const MAX_ID_BYTES: usize = 64;
const MAX_WARNING_CHARS: usize = 200;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Catalog {
    trap: Vec<Trap>,
}

/// The embedded traps. A test validates them, so that the server does not have to.
pub fn built_in() -> &'static [Trap] {
    static TRAPS: LazyLock<Vec<Trap>> = LazyLock::new(|| {
        let catalogs = BUILT_IN.into_iter().filter_map(|text| toml::from_str::<Catalog>(text).ok());
        catalogs.flat_map(|catalog| catalog.trap).collect()
    });
    &TRAPS
}

/// Also checks each trap against its examples.
pub fn parse_catalog(text: &str) -> Result<Vec<Trap>, InvalidTrap> {
    let catalog: Catalog = toml::from_str(text).map_err(|error| InvalidTrap(error.to_string()))?;
    let describe = |trap: &Trap| Some(format!("trap \"{}\": {}", trap.id, validate(trap).err()?));
    let problems: Vec<String> = catalog.trap.iter().filter_map(describe).collect();
    if problems.is_empty() {
        require_unique(catalog.trap)
    } else {
        Err(InvalidTrap(problems.join("\n")))
    }
}

pub fn load_file(path: &Path) -> Result<Vec<Trap>, InvalidTrap> {
    let text = fs::read_to_string(path).map_err(|error| name_file(path, error))?;
    parse_catalog(&text).map_err(|error| name_file(path, error))
}

/// Loads the `.toml` files in `folder`, which may be absent.
pub fn load_folder(folder: &Path) -> Result<Vec<Trap>, InvalidTrap> {
    let paths: io::Result<BTreeSet<PathBuf>> = match fs::read_dir(folder) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        listing => listing.and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect()),
    };
    let mut traps = Vec::new();
    for path in paths.map_err(|error| name_file(folder, error))? {
        if path.extension().is_some_and(|extension| extension == "toml") {
            traps.extend(load_file(&path)?);
        }
    }
    require_unique(traps)
}

fn name_file(path: &Path, problem: impl Display) -> InvalidTrap {
    InvalidTrap(format!("{}: {problem}", path.display()))
}

fn require_unique(traps: Vec<Trap>) -> Result<Vec<Trap>, InvalidTrap> {
    let mut seen = BTreeSet::new();
    match traps.iter().find(|trap| !seen.insert(trap.id.clone())) {
        Some(trap) => Err(InvalidTrap(format!("two traps have the ID \"{}\"", trap.id))),
        None => Ok(traps),
    }
}

fn validate(trap: &Trap) -> Result<(), String> {
    let is_id_byte = |byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-');
    if !(1..=MAX_ID_BYTES).contains(&trap.id.len()) || !trap.id.bytes().all(is_id_byte) {
        return Err(format!("an ID has 1 to {MAX_ID_BYTES} lowercase letters, digits and hyphens"));
    }
    if trap.warning.trim().lines().count() != 1 || trap.warning.chars().count() > MAX_WARNING_CHARS
    {
        return Err(format!(
            "the warning must be one line of at most {MAX_WARNING_CHARS} characters"
        ));
    }
    Ok(check_examples(trap)?)
}

fn check_examples(trap: &Trap) -> Result<(), &'static str> {
    let example = trap.parse_example(&trap.example).ok_or("the example does not parse")?;
    let counterexample =
        trap.parse_example(&trap.counterexample).ok_or("the counterexample does not parse")?;
    let has_rewrite = trap.rules.iter().any(|rule| rule.rewrite.contains_key(&trap.language));
    if !trap.is_raised(&example, QueryResult::Assumed) {
        Err("the example does not raise it")
    } else if trap.is_raised(&counterexample, QueryResult::Assumed) {
        Err("the counterexample raises it")
    } else if has_rewrite && trap.correct(&example).is_none() {
        Err("the rewritten example is invalid or still raises it")
    } else {
        Ok(())
    }
}
