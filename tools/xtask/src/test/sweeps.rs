//! The files that the group `sweeps` runs before a release, instead of their own groups on every change.
//!
//! A file belongs here if it is slow, and either repeats a job in another setting or tries every case
//! of something whose main path another file covers.

use super::groups::Group;

/// The files that one group leaves to `sweeps`. They still run in that group's setting.
pub struct Sweeps {
    pub group: Group,
    pub files: &'static [&'static str],
}

pub const SWEEPS: [Sweeps; 5] = [
    Sweeps { group: Group::Api, files: &[] },
    Sweeps { group: Group::Servers, files: &[] },
    Sweeps { group: Group::Browser, files: &[] },
    Sweeps { group: Group::Postgres, files: &[] },
    Sweeps { group: Group::Lab, files: &[] },
];

pub fn is_sweep(group: Group, file: &str) -> bool {
    SWEEPS.iter().any(|sweeps| sweeps.group == group && sweeps.files.contains(&file))
}
