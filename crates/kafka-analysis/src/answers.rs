//! Kafka's abnormal health signals, and the clear results of a first look's analyses, each as one line.
//!
//! An analysis that shows nothing new, or is still running, gives no line. `order` puts the lines into
//! the list of leads.

mod alert;
mod health;
mod order;
mod playbooks;
pub mod refused_writes;

pub use alert::AlertScope;
pub(super) use file_readers::input::text::join_names;

use super::request_path::{self, Mechanism};
use super::{consumer_groups, leadership};
use analysis::framework::registry::{Context, EvidenceStore};
use async_trait::async_trait;
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use ledger::model::state::State;
use scan::changes::{Concern, HealthLead, Specialist};
use service_types::changes::{MetricShift, PatternLead, Sentence, ServicesView, Target};

/// A fault shows in one metric up to this much earlier or later than in the alert's.
const ONSET_ERROR_SECS: i64 = 120;
/// A query's window ends on a whole step, and so not exactly with the scan.
const MAX_STEP_SECS: i64 = 60;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    /// A health signal has left its normal value.
    Health(Concern),
    LostBroker,
    BlockedBroker,
    Skew,
    OfflinePartitions,
    RefusedWrites,
    SlowFollower,
    SlowStage,
    /// The lag that the alert is about.
    LaggingGroup,
    /// A group that stopped around the onset of another alert.
    StoppedGroup,
    Playbook,
}

impl Fault {
    /// Whether it can account for the trouble of any client.
    pub(crate) fn is_of_broker(self) -> bool {
        match self {
            Self::Health(concern) => health::is_primary(concern),
            _ => matches!(self, Self::LostBroker | Self::BlockedBroker | Self::SlowFollower),
        }
    }
}

pub(crate) struct Line {
    pub fault: Fault,
    /// The brokers, topics, group or playbook, as the title names them.
    pub subject: String,
    /// The further members, topics and partitions that it is about.
    pub objects: Vec<String>,
    /// The health signals that its sentences quote.
    pub signals: Vec<MetricShift>,
    pub title: String,
    pub sentences: Vec<Sentence>,
    /// The first sample that shows it.
    pub began: Option<Micros>,
    /// A path within the incident.
    pub page: String,
}

/// The first look's evidence for one scanned window.
#[derive(Clone, Copy)]
pub(super) struct Look<'a> {
    pub store: &'a dyn EvidenceStore,
    pub window: Window,
    pub alert: &'a AlertScope,
}

impl Look<'_> {
    /// The newest query of an analysis that has this part's name.
    pub(crate) fn find_query(self, analysis: &str, part: &str) -> Option<EvidenceId> {
        self.find_newest(|state, id| {
            let run = state.find_analysis_run(id);
            run.is_some_and(|run| run.analysis == analysis && run.part == part)
        })
    }

    fn find_newest(self, is_wanted: impl Fn(&State, EvidenceId) -> bool) -> Option<EvidenceId> {
        let state = self.store.state();
        let ends_with_scan = |id: EvidenceId| {
            let end = state.find_run(id).map(|run| run.query.window.end);
            end.is_some_and(|end| (end.secs() - self.window.end.secs()).abs() <= MAX_STEP_SECS)
        };
        let mut own = state.evidence.keys().copied().filter(|id| state.is_from_first_look(*id));
        let newest = own.rfind(|id| ends_with_scan(*id) && is_wanted(state, *id))?;
        state.retraction_of(newest).is_none().then_some(newest)
    }

    /// What began earlier was there before the incident.
    pub(crate) fn earliest_onset(self) -> Micros {
        self.window.start.plus_secs(-ONSET_ERROR_SECS)
    }

    /// What began later is an effect.
    pub(crate) fn latest_onset(self) -> Micros {
        self.window.start.plus_secs(ONSET_ERROR_SECS)
    }
}

pub struct KafkaSpecialist;

#[async_trait]
impl Specialist for KafkaSpecialist {
    async fn add_answers(
        &self,
        context: &dyn Context,
        view: &mut ServicesView,
        health: &[HealthLead],
        patterns: &[PatternLead],
        scanned: Window,
    ) {
        let lines = list_lines(context, health, scanned).await;
        order::add_lines(view, &lines, patterns, scanned);
    }
}

/// The analyses give lines only if the alert is about Kafka, and its first look has covered `window`.
async fn list_lines(context: &dyn Context, abnormal: &[HealthLead], window: Window) -> Vec<Line> {
    let store = context.evidence();
    let alert = AlertScope::read(store.state());
    let look = Look { store, window, alert: &alert };
    let mut lines = Vec::new();
    if !alert.is_about_kafka {
        health::add_lines(&mut lines, abnormal, look);
        return lines;
    }
    lines.extend(leadership::answer::list_lines(look).await.unwrap_or_default());
    lines.extend(refused_writes::find_line(look).await);
    lines.extend(find_slow_requests(look).await);
    health::add_lines(&mut lines, abnormal, look);
    if alert.is_about_lag || !lines.iter().any(|line| line.fault.is_of_broker()) {
        lines.extend(consumer_groups::answer::find_line(look).await);
    }
    if let Some(check) = look.find_newest(|state, id| state.find_playbook_check(id).is_some()) {
        let faults: Vec<Fault> = lines.iter().map(|line| line.fault).collect();
        lines.extend(playbooks::choose_lines(context.list_playbook_matches(check).await, &faults));
    }
    lines
}

async fn find_slow_requests(look: Look<'_>) -> Option<Line> {
    let evidence = look.find_query(request_path::NAME, "incident")?;
    let answer = request_path::find_answer(look.store, evidence).await?;
    Some(Line {
        fault: match answer.mechanism {
            Mechanism::SlowFollower => Fault::SlowFollower,
            Mechanism::SlowStage(_) => Fault::SlowStage,
        },
        subject: answer.broker,
        objects: Vec::new(),
        signals: Vec::new(),
        title: answer.title,
        sentences: vec![cite(answer.figures, evidence, &answer.path)],
        began: answer.began,
        page: answer.path,
    })
}

/// A sentence without a full stop, which opens a page within the incident.
pub(super) fn cite(text: String, evidence: EvidenceId, page: &str) -> Sentence {
    Sentence {
        text,
        citation: Some(evidence.to_string()),
        target: Some(Target::Page(page.to_owned())),
        ..Sentence::default()
    }
}
