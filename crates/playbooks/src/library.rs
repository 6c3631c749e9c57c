//! Loads the embedded playbooks and those in a folder.

use super::{InvalidPlaybook, Playbook};
use std::collections::BTreeSet;
use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::{fs, io};

pub(super) const BUILT_IN: [&str; 5] = [
    include_str!("../catalog/lock-convoy.toml"),
    include_str!("../catalog/missed-completion.toml"),
    include_str!("../catalog/rebalance-storm.toml"),
    include_str!("../catalog/broker-loss.toml"),
    include_str!("../catalog/bad-deploy.toml"),
];

/// The embedded playbooks. A test validates them, so that starting the server does not have to.
pub fn built_in() -> Vec<Playbook> {
    BUILT_IN.into_iter().filter_map(|text| toml::from_str(text).ok()).collect()
}

pub fn load_file(path: &Path) -> Result<Playbook, InvalidPlaybook> {
    let text = fs::read_to_string(path).map_err(|error| invalid(path, error))?;
    Playbook::parse(&text).map_err(|error| invalid(path, error))
}

/// Returns the embedded playbooks and the `.toml` files in `folder`, which may be absent. A file
/// replaces the embedded playbook with the same ID.
pub fn load_folder(folder: &Path) -> Result<Vec<Playbook>, InvalidPlaybook> {
    let mut playbooks = built_in();
    let mut loaded = BTreeSet::new();
    let paths = list_folder(folder).map_err(|error| invalid(folder, error))?;
    for path in paths.iter().filter(|path| path.extension().is_some_and(|end| end == "toml")) {
        let playbook = load_file(path)?;
        if !loaded.insert(playbook.id.clone()) {
            return Err(invalid(path, format!("another file has the ID \"{}\"", playbook.id)));
        }
        playbooks.retain(|other| other.id != playbook.id);
        playbooks.push(playbook);
    }
    Ok(playbooks)
}

fn list_folder(folder: &Path) -> io::Result<BTreeSet<PathBuf>> {
    match fs::read_dir(folder) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(BTreeSet::new()),
        entries => entries?.map(|entry| Ok(entry?.path())).collect(),
    }
}

fn invalid(path: &Path, problem: impl Display) -> InvalidPlaybook {
    InvalidPlaybook(format!("{}: {problem}", path.display()))
}
