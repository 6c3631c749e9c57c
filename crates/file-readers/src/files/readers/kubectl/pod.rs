//! A pod's health. Whatever the output omits is `None`, never zero or ready.

use super::Seen;
use evidence::display::format_count;
use serde::Serialize;
use std::cmp::Reverse;

#[derive(Debug, Default, Serialize)]
pub(super) struct Pod {
    /// Empty in an excerpt.
    pub name: String,
    pub namespace: Option<String>,
    pub node: Option<String>,
    /// The phase, or a more specific reason such as `CrashLoopBackOff`.
    pub status: Option<String>,
    /// Whether Services send it traffic.
    pub ready: Option<bool>,
    pub ready_containers: Option<Readiness>,
    pub restarts: Option<u32>,
    /// Whether `restarts` lacks the count of a container.
    pub restarts_partial: bool,
    pub last_restart: Option<Seen>,
    /// A table lists none.
    pub containers: Vec<Container>,
    pub line: Option<u32>,
    #[serde(skip)]
    pub conditions: Conditions,
}

/// The `1/2` of a table.
#[derive(Clone, Copy, Debug, Serialize)]
pub(super) struct Readiness {
    pub ready: usize,
    pub total: usize,
}

#[derive(Debug, Default)]
pub(super) struct Conditions {
    ready: Option<bool>,
    containers_ready: Option<bool>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) enum Role {
    #[default]
    Main,
    Init,
    /// Added by `kubectl debug`.
    Ephemeral,
}

#[derive(Debug, Default, Serialize)]
pub(super) struct Container {
    pub name: String,
    #[serde(skip)]
    pub role: Role,
    /// `Running`, or the reason for waiting or ending.
    pub state: Option<String>,
    pub ready: Option<bool>,
    pub restarts: Option<u32>,
    pub last_termination: Option<Termination>,
}

#[derive(Debug, Default, Serialize)]
pub(super) struct Termination {
    pub reason: Option<String>,
    pub exit_code: Option<i64>,
    pub finished: Option<Seen>,
}

impl Readiness {
    pub fn parse(word: &str) -> Option<Self> {
        let (ready, total) = word.split_once('/')?;
        Some(Self { ready: ready.parse().ok()?, total: total.parse().ok()? })
    }

    pub fn is_complete(self) -> bool {
        self.ready >= self.total
    }
}

impl Conditions {
    /// Ignores a condition that says nothing about readiness.
    pub fn set(&mut self, kind: &str, status: &str) {
        match kind {
            "Ready" => self.ready = Some(status == "True"),
            "ContainersReady" => self.containers_ready = Some(status == "True"),
            _ => {}
        }
    }
}

impl Termination {
    pub fn describe(&self) -> String {
        let code = self.exit_code.map(|code| format!(" (exit code {code})"));
        format!("{}{}", self.reason.as_deref().unwrap_or("Terminated"), code.unwrap_or_default())
    }

    fn is_success(&self) -> bool {
        self.exit_code == Some(0) && self.reason.as_deref() != Some("OOMKilled")
    }
}

fn is_normal(status: &str) -> bool {
    matches!(status, "Running" | "Completed" | "Succeeded")
}

impl Pod {
    /// Derives what a table would show from the containers and conditions.
    pub(crate) fn add_up_containers(&mut self) {
        self.add_up_readiness();
        let own = || self.containers.iter().filter(|it| it.role != Role::Ephemeral);
        let restarts = own().filter_map(|it| it.restarts).reduce(u32::saturating_add);
        if self.restarts.is_none() {
            self.restarts_partial = restarts.is_none() || own().any(|it| it.restarts.is_none());
            self.restarts = restarts.filter(|count| *count > 0 || !self.restarts_partial);
        }
        let mut states = own().filter_map(|it| it.state.as_deref());
        let problem = states.find(|state| !is_normal(state) && *state != "PodInitializing");
        // A reason of the pod itself, such as `Evicted`, explains those of its containers.
        if matches!(self.status.as_deref(), None | Some("Running" | "Pending" | "Failed")) {
            self.status = problem.map(str::to_owned).or(self.status.take());
        }
    }

    fn add_up_readiness(&mut self) {
        let counts = |container: &&Container| {
            let has_completed = container.state.as_deref() == Some("Completed");
            match container.role {
                // An excerpt may be of an init container.
                Role::Main => !has_completed || self.status.is_some(),
                // One that outlasts the start of the pod is a sidecar.
                Role::Init => !has_completed && self.status.as_deref() == Some("Running"),
                Role::Ephemeral => false,
            }
        };
        let flags: Vec<_> = self.containers.iter().filter(counts).map(|it| it.ready).collect();
        if !flags.is_empty() && !flags.contains(&None) {
            let ready = flags.iter().filter(|flag| **flag == Some(true)).count();
            self.ready_containers = Some(Readiness { ready, total: flags.len() });
        }
        let Conditions { ready, containers_ready } = self.conditions;
        // A readiness gate or a lost node overrules ready containers.
        let is_overruled = containers_ready == Some(true) && ready == Some(false);
        self.ready = if is_overruled || flags.contains(&Some(false)) {
            Some(false)
        } else {
            self.ready.or(self.ready_containers.map(Readiness::is_complete)).or(ready)
        };
    }

    pub(crate) fn is_stopped(&self) -> bool {
        self.status.as_deref().is_some_and(|status| !is_normal(status))
    }

    /// Whether it gets no traffic although its status shows no problem.
    pub(crate) fn is_unready(&self) -> bool {
        self.ready == Some(false) && matches!(self.status.as_deref(), None | Some("Running"))
    }

    pub fn is_healthy(&self) -> bool {
        !self.is_stopped() && !self.is_unready()
    }

    /// Sorts broken pods first, then those that are starting or stopping. Among healthy pods, a
    /// recent restart matters more than many old ones.
    pub fn rank(&self) -> impl Ord + use<> {
        let is_in_transition = matches!(
            self.status.as_deref(),
            Some("ContainerCreating" | "PodInitializing" | "Terminating")
        );
        let failure = self.find_last_failure();
        let restarted = failure.and_then(|end| end.finished).or(self.last_restart);
        let recency = restarted.filter(|_| self.is_healthy()).map(|seen| seen.at);
        let restarts = self.restarts.unwrap_or(failure.is_some().into());
        (self.is_healthy(), is_in_transition, Reverse((recency, restarts)), !self.is_stopped())
    }

    /// The containers that have failed, and how.
    pub(crate) fn list_failures(&self) -> impl Iterator<Item = (&Container, &Termination)> {
        let ended =
            self.containers.iter().filter_map(|it| Some((it, it.last_termination.as_ref()?)));
        ended.filter(|(container, end)| container.restarts > Some(0) || !end.is_success())
    }

    pub(crate) fn find_last_failure(&self) -> Option<&Termination> {
        self.list_failures().map(|(_, end)| end).max_by_key(|end| end.finished.map(|it| it.at))
    }

    pub(crate) fn format_readiness(&self) -> Option<String> {
        let ready = self.ready?;
        Some(match self.ready_containers {
            Some(it) if it.is_complete() == ready => format!("{}/{}", it.ready, it.total),
            _ => (if ready { "Yes" } else { "No" }).to_owned(),
        })
    }

    /// `subject` stands in for a missing name.
    pub fn describe(&self, subject: &str) -> String {
        let name = if self.name.is_empty() { subject } else { &self.name };
        let states = [self.status.as_deref(), self.is_unready().then_some("not ready")];
        let states: Vec<_> = states.into_iter().flatten().collect();
        let states =
            if states.is_empty() { String::new() } else { format!(" ({})", states.join(", ")) };
        let restarts = match self.restarts.map(|count| format_count(count, "restart")) {
            Some(count) if self.restarts_partial => format!("at least {count}"),
            Some(count) => count,
            None => "an unknown number of restarts".to_owned(),
        };
        let failure = self.find_last_failure().map(|end| {
            let time = end.finished.map(|it| format!(" on {} UTC", it.at.day_time()));
            format!(", and last terminated as {}{}", end.describe(), time.unwrap_or_default())
        });
        format!("{name}{states} has {restarts}{}.", failure.unwrap_or_default())
    }
}
