//! Links to the commits between the two versions of a deploy, to those around a changed setting, and
//! to those that touch a service's files.

use super::page::Leads;
use crate::features::code::links::{CodeLinks, LOG_QUERY, choose_code_stream};
use evidence::time::Window;
use ledger::id::StreamKey;
use leptos::prelude::*;
use service_types::changes::{Event, EventKind, write_configuration_query};

/// A setting can do no harm for days, until a restart or more load brings it out.
const CONFIGURATION_DAYS: i64 = 14;
/// A pipeline commonly builds and ships a commit within this time.
const BEFORE_DEPLOY_SECS: i64 = 3_600;
/// Some tools commit the new version only after they have deployed it.
const AFTER_DEPLOY_SECS: i64 = 60;

/// Lists some commits of a service.
pub(super) struct CommitQuery {
    stream: StreamKey,
    text: String,
    /// Set if the commits are chosen by their time.
    window: Option<Window>,
    /// Its commits are listed instead if the repository lacks the revisions or the files.
    fallback: Window,
}

impl CommitQuery {
    /// `None` without a code stream, and for a change that is neither a setting nor has revisions.
    pub fn of_change(leads: Leads, change: &Event) -> Option<Self> {
        let stream = choose_stream(leads, &change.subject)?;
        let around = Window {
            start: change.at.plus_secs(-change.uncertainty_secs - BEFORE_DEPLOY_SECS),
            end: change.at.plus_secs(AFTER_DEPLOY_SECS),
        };
        if change.kind == EventKind::Setting && !has_replayed_code(leads) {
            let text = LOG_QUERY.to_owned();
            return Some(Self { stream, text, window: Some(around), fallback: around });
        }
        Some(Self { stream, text: change.write_commit_query()?, window: None, fallback: around })
    }

    /// The commits to a service's files, such as its configuration, up to the end of the scan.
    pub fn of_configuration(leads: Leads, service: &str) -> Option<Self> {
        if has_replayed_code(leads) {
            return None;
        }
        let end = leads.axis.get_untracked()?.windows.incident.end;
        let window = Window { start: end.plus_secs(-CONFIGURATION_DAYS * 86_400), end };
        Some(Self {
            stream: choose_stream(leads, service)?,
            text: write_configuration_query(service)?,
            window: Some(window),
            fallback: window,
        })
    }

    /// A link that opens the commits in the drawer.
    pub fn render(self, leads: Leads, class: &'static str) -> AnyView {
        let links = CodeLinks::new(leads.page, self.stream);
        let links = links.within(self.window).with_fallback(Some(self.fallback));
        links.render_as(class, self.text, "Show commits".to_owned())
    }
}

/// A replayed source has no answer to a query whose time depends on the scan.
fn has_replayed_code(leads: Leads) -> bool {
    let sources = leads.page.sources.read_untracked();
    sources.iter().any(|card| card.recording && card.descriptor().has_code())
}

fn choose_stream(leads: Leads, service: &str) -> Option<StreamKey> {
    untrack(|| choose_code_stream(leads.page, &leads.shared.read().code_streams, service))
}
