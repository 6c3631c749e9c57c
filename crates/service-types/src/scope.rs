//! Seeing and changing where the scans of an incident look.

use crate::changes::Windows;
use evidence::time::Window;
use ledger::rules::scope::{Member, Scope};
use std::collections::BTreeSet;

#[derive(Clone, Debug, Default)]
pub struct ScopeReport {
    pub scope: Scope,
    pub coverage: ScopeCoverage,
    /// Whether a part of the scope was redacted, so that it must be changed before the next scan.
    pub is_redacted: bool,
    pub may_change: bool,
}

/// How the latest scans relate to the scope.
#[derive(Clone, Debug, Default)]
pub struct ScopeCoverage {
    pub is_scanning: bool,
    /// Whether a scan of this scope has a result.
    pub is_scanned: bool,
    /// The sources whose latest scan looked somewhere else.
    pub differing_sources: BTreeSet<String>,
    /// A sentence for each source of logs whose lines may come from another cluster or environment.
    pub place_warnings: Vec<String>,
    /// The windows of the latest scan.
    pub windows: Option<Windows>,
}

#[derive(Clone, Debug)]
pub enum Elsewhere {
    /// Nothing lies outside, or it cannot be read for this caller now.
    Omitted,
    Pending,
    Counted {
        period: Window,
        candidates: Vec<Candidate>,
    },
}

/// A namespace or service that a person can add to the scope. Lists have the linked ones first.
#[derive(Clone, Debug, Default)]
pub struct Candidate {
    pub member: Member,
    /// The services that were deployed, scaled or restarted. `None` if they could not be read.
    pub changed: Option<BTreeSet<String>>,
    /// The rules that began to fire. `None` if they could not be read.
    pub alerts: Option<BTreeSet<String>>,
}

#[derive(Clone, Debug, Default)]
pub struct ScopeChoices {
    pub scope: Scope,
    pub candidates: Vec<Candidate>,
    /// Why the candidates could not be listed.
    pub problem: Option<String>,
    pub may_remember: bool,
    /// The scope that the next alert of this rule would get. Only those who may remember are told.
    pub remembered: Option<Scope>,
}

/// Who scans a scope that was changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NextScan {
    /// A first look does, with the caller's access.
    FirstLook,
    /// The incident can have no first look, so the caller should repeat the scans of these windows.
    Caller(Option<Windows>),
    /// The scope is undecided again.
    Nobody,
}
