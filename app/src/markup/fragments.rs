//! The drawn parts of pages, as the server sends them to the browser.

use crate::markup::html::Html;
use evidence::time::Micros;
use ledger::id::EvidenceId;
use serde::{Deserialize, Serialize};

/// A page that has had no new reading for this long has lost its server.
pub(crate) const CURRENT_SECS: i64 = 60;

/// What the overview shows of the incident's alert. The server draws its parts, which keeps their
/// code out of the overview's download. Each may be empty.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AlertScreen {
    /// Whether the alert and its leads fill the page. Otherwise the alert takes one line.
    pub(crate) is_first_screen: bool,
    pub(crate) is_running: bool,
    pub(crate) has_onset: bool,
    /// The chart that `plot` draws.
    pub(crate) chart: Option<EvidenceId>,
    /// The alert's name, its runbook, its figure and the onset.
    pub(crate) caption: Html,
    /// The chart and the changes beneath it.
    pub(crate) plot: Html,
    /// The list of leads, or else the headline and the ranked leads, and what was left out.
    pub(crate) leads: Html,
    /// The style that aligns the charts in `leads` with `plot`.
    #[serde(default)]
    pub(crate) leads_style: String,
    pub(crate) others: String,
    pub(crate) map: Html,
    /// What the chart measures.
    #[serde(default)]
    pub(crate) title: String,
    /// The state of the alert, and its value now.
    #[serde(default)]
    pub(crate) now: Html,
    /// The lanes of the alert rules.
    #[serde(default)]
    pub(crate) other_alerts: Html,
    /// The heading for a fault that has recurred or drifted.
    #[serde(default)]
    pub(crate) history: Html,
    /// What follows that heading. On the overview, it takes the place of `other_alerts`.
    #[serde(default)]
    pub(crate) history_plot: Html,
    /// Set while the source is read. After this time, `now` no longer describes the present.
    #[serde(default)]
    pub(crate) current_until: Option<Micros>,
    #[serde(default)]
    pub(crate) offers: Vec<Offer>,
    /// The label of the button that starts a first look. Empty if none can be started.
    #[serde(default)]
    pub(crate) scan: String,
    /// The label of the button that scans the first episode or the start of a climb. May be empty.
    #[serde(default)]
    pub(crate) origin_scan: String,
    #[serde(default)]
    pub(crate) scope: ScopeLines,
}

/// Something that Inquest has noticed, and that is recorded only if a person chooses.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Offer {
    pub label: String,
    /// The address of its dialog. Empty if it adds a timeline entry at once.
    pub dialog: String,
    /// The form fields of the timeline entry that is added if there is no dialog.
    pub fields: Vec<(String, String)>,
    pub needs_coordinator: bool,
}

/// The alerts of the last two weeks, drawn by the server.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AlertList {
    /// Whether more is to come.
    pub(crate) is_reading: bool,
    pub(crate) status: String,
    pub(crate) progress: Html,
    /// What failed, or is left out.
    pub(crate) notes: Html,
    pub(crate) rows: Html,
}

/// What the overview shows of other incidents. The server draws it, which keeps that code out of the
/// overview's download. The texts may be empty.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RelatedScreen {
    /// Where this incident went, if it was merged.
    pub(crate) notice: Html,
    pub(crate) list: Html,
    /// The previous incident of the alert. It depends on the viewer, so it is no part of the alert's
    /// shared drawing.
    #[serde(default)]
    pub(crate) previous: Html,
    /// Whether the list may change without an event in this incident.
    pub(crate) may_change: bool,
}

/// Where the scans look. The texts may be empty, and depend on the viewer's access.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScopeLines {
    pub(crate) sentence: Html,
    pub(crate) controls: Html,
    pub(crate) elsewhere: Html,
    /// Whether a scan or the count of `elsewhere` is running, so that the texts will soon change.
    pub(crate) is_pending: bool,
}

/// What the dialog for the scope begins with. All texts are plain.
#[derive(Clone, Serialize, Deserialize)]
pub struct ScopeForm {
    /// The members, and then the neighbours.
    pub(crate) options: Vec<ScopeOption>,
    /// Why the neighbours are missing.
    pub(crate) problem: Option<String>,
    pub(crate) is_everything: bool,
    pub(crate) may_remember: bool,
    /// Describes the scope that is remembered for the alert's rule.
    pub(crate) remembered: Option<String>,
    pub(crate) seen_change: u64,
    pub(crate) labels: String,
    pub(crate) logs: String,
}

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct ScopeOption {
    pub value: String,
    pub name: String,
    pub kind: String,
    pub remark: String,
    pub is_member: bool,
}

/// The overview's card "Leadership per broker".
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct LeadersCard {
    /// Empty if there is no card.
    pub(crate) html: Html,
    /// The time of the counts, while they are live.
    pub(crate) live_at: Option<Micros>,
    pub(crate) is_followed: bool,
    /// Whether the lanes are drawn, and nobody has pinned a chart.
    pub(crate) replaces_stored: bool,
}

/// A token in a list. The server formats its texts, which keeps that code out of the browser's
/// download.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedAlertToken {
    pub(crate) id: String,
    pub(crate) name: String,
    /// How long it lasts, and whether it starts a first look.
    pub(crate) terms: String,
    /// What became of the last notification.
    pub(crate) last_use: String,
    /// Whether the last notification was accepted.
    pub(crate) is_delivering: bool,
}
