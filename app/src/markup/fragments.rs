//! The drawn parts of pages, as the server sends them to the browser.

use crate::markup::html::Html;
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use serde::{Deserialize, Serialize};
use views::time_axis::FoundChange;

/// A page that has had no new reading for this long has lost its server.
pub(crate) const CURRENT_SECS: i64 = 60;

/// The time axis and the leads, as the overview and the wall show them. Each part may be empty.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Room {
    /// The heading for a fault that has recurred or drifted.
    pub(crate) history: Html,
    /// The axis, with what qualifies it and the verdict of the last action.
    pub(crate) axis: Html,
    /// The values of the axis.
    pub(crate) table: Html,
    /// The result that its first row draws.
    pub(crate) chart: Option<EvidenceId>,
    /// Whether that result is the alert's own, which has no menu.
    pub(crate) has_alert_chart: bool,
    pub(crate) has_rules: bool,
    pub(crate) has_leaders: bool,
    /// Whether Kafka is read, although there may be no counts yet.
    pub(crate) follows_kafka: bool,
    /// Set while a source is read. After this time, the axis no longer describes the present.
    pub(crate) current_until: Option<Micros>,
    pub(crate) offers: Vec<Offer>,
    /// Whether the leads are the page's main statement.
    pub(crate) is_first_screen: bool,
    pub(crate) is_running: bool,
    /// The list of leads, or else the headline and the ranked leads, and what was left out.
    pub(crate) leads: Html,
    /// Counts the leads that only What changed lists.
    pub(crate) others: String,
    /// The label of the button that starts a first look. Empty if none can be started.
    pub(crate) scan: String,
    /// The label of the button that scans the first episode or the start of a climb.
    pub(crate) origin_scan: String,
    pub(crate) scope: ScopeLines,
}

/// The rows of the Timeline page that come from the sources.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeriesRows {
    pub(crate) rows: Html,
    /// Their values.
    pub(crate) table: Html,
    /// The range that they were drawn for.
    pub(crate) window: Option<Window>,
    /// The range of the overview's axis, which that of the page covers by default.
    pub(crate) usual_window: Option<Window>,
    /// The time of the newest live reading.
    pub(crate) present: Option<Micros>,
    pub(crate) found: Vec<FoundChange>,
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

/// An entry or a skipped line of a paste, as the fields of the form in which a person checks it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct PasteRow {
    /// Where it begins in the pasted text, from 1.
    pub(crate) line: usize,
    pub(crate) add: bool,
    pub(crate) time: String,
    /// The time as it was last read, or that of a neighbour. It dates a time that has no date.
    pub(crate) near: Option<Micros>,
    pub(crate) author: String,
    pub(crate) text: String,
    /// Why the row was skipped or held back, as a clause. Empty if nothing is wrong.
    pub(crate) note: String,
}

#[cfg(feature = "ssr")]
impl PasteRow {
    /// Whether the row keeps the paste from being saved.
    pub(crate) fn needs_attention(&self) -> bool {
        self.add && !self.note.is_empty()
    }
}
