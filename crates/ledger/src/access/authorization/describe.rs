//! Describes operations for refusal messages.

use super::Act;
use crate::id::AnyId;
use crate::model::command::{
    ActionCommand, Command, DocumentCommand, FixCommand, FollowUpCommand, TimelineEntryCommand,
    WatchCommand,
};
use crate::model::trap::TrapCommand;

const EDITING_INCIDENT: &str = "editing the incident";

/// Returns a phrase such as "closing the incident".
pub(crate) fn describe_act(act: Act<'_>) -> String {
    let command = match act {
        Act::ListIncidents => return "listing the incidents".to_owned(),
        Act::ReadIncident => return "reading the incident".to_owned(),
        Act::OpenIncident => return "opening an incident".to_owned(),
        Act::GetHelp(stream) => return format!("completing a query on stream {stream}"),
        Act::MakeLink => return "managing join links".to_owned(),
        Act::MakeUploadToken(stream) => {
            return format!("creating an upload token for stream {stream}");
        }
        Act::Redact => return "redacting the record".to_owned(),
        Act::SetLevel => return EDITING_INCIDENT.to_owned(),
        Act::RunHouse => return "managing people and sources".to_owned(),
        Act::Write(command) => command,
    };
    match command {
        Command::OpenIncident(_) => "opening the incident".to_owned(),
        Command::DescribeIncident { .. } | Command::EditIncident { .. } => {
            "describing the incident".to_owned()
        }
        Command::ChangeState { .. } => "changing the state of the incident".to_owned(),
        Command::ChangeSeverity { .. } => "changing the severity".to_owned(),
        Command::CloseIncident { .. } => "closing the incident".to_owned(),
        Command::ReopenIncident { .. } => "reopening the incident".to_owned(),
        Command::Join { .. } => "joining the incident".to_owned(),
        Command::TransferCommand { .. } => "handing over command".to_owned(),
        Command::Resolve { .. } => "resolving the incident".to_owned(),
        Command::SetNextStep { .. }
        | Command::ShowKafkaViews { .. }
        | Command::DismissLead { .. }
        | Command::Stream(_)
        | Command::Resolution(_) => EDITING_INCIDENT.to_owned(),
        Command::EditText { item, .. }
        | Command::SetTitle { item, .. }
        | Command::NameAnalysis { item, .. }
        | Command::ChooseProof { owner: item, .. } => describe_edit(*item),
        Command::Hypothesis(hypothesis, _) => describe_edit(*hypothesis),
        Command::Question(question, _) => describe_edit(*question),
        Command::MarkImpact { finding, .. } => describe_edit(*finding),
        Command::SetUnit { evidence, .. } | Command::CorrectFile { evidence, .. } => {
            describe_edit(*evidence)
        }
        Command::Moment(
            TimelineEntryCommand::SetType { moment: entry, .. }
            | TimelineEntryCommand::Merge { moment: entry, .. }
            | TimelineEntryCommand::MarkFurtherOnset { moment: entry, .. }
            | TimelineEntryCommand::SetAside { rule: entry, .. },
        ) => describe_edit(*entry),
        Command::Trap(TrapCommand::Save(_)) => "saving a trap".to_owned(),
        Command::Trap(TrapCommand::Share { .. }) => "changing where a trap applies".to_owned(),
        Command::Trap(TrapCommand::Mute { .. }) => "muting or unmuting a trap".to_owned(),
        Command::PinChart { pin, pinned: true } => format!("pinning {}", pin.evidence),
        Command::PinChart { pin, pinned: false } => format!("unpinning {}", pin.evidence),
        Command::SetMember { role: Some(_), .. } => "assigning a role".to_owned(),
        Command::SetMember { role: None, .. } => "removing a member".to_owned(),
        Command::SetVisibility { .. } => "changing who can see the incident".to_owned(),
        Command::SetSourceMode { source, mode, .. } => {
            format!("marking source {source} as {}", mode.as_str())
        }
        Command::StartSolo => "starting solo mode".to_owned(),
        Command::EndSolo { .. } => "ending solo mode".to_owned(),
        Command::OpenStream(stream) => format!("opening the stream \"{}\"", stream.name),
        Command::OwnStream { stream, .. } => format!("giving stream {stream} an owner"),
        Command::StartPass { .. } => "starting a pass".to_owned(),
        Command::EndPass(_) => "ending the pass".to_owned(),
        Command::AskQuestion { stream, .. } => format!("asking stream {stream} a question"),
        Command::SeeQuestion { .. } => "marking the question as seen".to_owned(),
        Command::TakeQuestion { .. } => "taking the question".to_owned(),
        Command::ReassignQuestion { .. } => "sending the question to another stream".to_owned(),
        Command::AnswerQuestion { .. } => "answering the question".to_owned(),
        Command::CloseQuestion { .. } => "closing the question".to_owned(),
        Command::AskQuery { query, .. } if query.ask.is_calculation() => "calculating".to_owned(),
        Command::AskQuery { source, .. } => format!("querying source {source}"),
        Command::KeepTry { source, .. } => format!("recording an unsent query for source {source}"),
        Command::CancelQuery { evidence } => format!("stopping {evidence}"),
        Command::AddEvidence { stream, .. } => format!("adding evidence to stream {stream}"),
        Command::RecordFinding { stream, .. } => format!("recording a finding of stream {stream}"),
        Command::CompleteFinding { finding, .. } => format!("completing {finding}"),
        Command::AmendFinding { finding, .. } => format!("amending {finding}"),
        Command::Mend(FixCommand::Mend { finding, .. }) => format!("recording a fix for {finding}"),
        Command::Mend(FixCommand::Check { finding, .. }) => {
            format!("checking the fix for {finding}")
        }
        Command::RetractClaim { claim, .. } => {
            format!("retracting {}", claim.mention())
        }
        Command::AffirmClaims { claims, .. } => {
            let names: Vec<String> = claims.iter().map(|claim| claim.mention()).collect();
            format!("reaffirming {}", names.join(", "))
        }
        Command::NoteHunch { .. } => "adding a hypothesis".to_owned(),
        Command::ProposeHypothesis { .. } => "proposing a hypothesis".to_owned(),
        Command::AddRefuters { hypothesis, .. } => format!("adding a test to {hypothesis}"),
        Command::LookFor { .. } => "recording the test's result".to_owned(),
        Command::RelateHypothesis { hypothesis, other, .. } => {
            format!("relating {hypothesis} to {other}")
        }
        Command::DemoteHypothesis { hypothesis, .. } => format!("demoting {hypothesis}"),
        Command::ProposeCause { hypothesis, .. } => format!("proposing {hypothesis} as the cause"),
        Command::RateEvidence { hypothesis, evidence, .. } => {
            format!("rating {evidence} for {hypothesis}")
        }
        Command::ExpectAnswer { hypothesis, .. } => {
            format!("expecting an answer under {hypothesis}")
        }
        Command::ExcuseAbsence { evidence, .. } => format!("waiving the control for {evidence}"),
        Command::SealPrediction(_) => "adding a test".to_owned(),
        Command::ScorePrediction { prediction, .. } => {
            format!("recording the outcome of {prediction}")
        }
        Command::NoteContradiction { .. } => "noting a contradiction".to_owned(),
        Command::ExplainContradiction { contradiction, .. } => {
            format!("explaining {contradiction}")
        }
        Command::Action(command) => describe_action(command),
        Command::Watch(WatchCommand::Pin { evidence, .. }) => format!("watching {evidence}"),
        Command::Watch(WatchCommand::End { .. }) => "ending the watch".to_owned(),
        Command::Document(command) => describe_document(command),
        Command::FollowUp(command) => describe_follow_up(command),
        Command::WriteImpact { .. } => "writing the impact".to_owned(),
        Command::WriteStand { .. } => "writing the status summary".to_owned(),
        Command::SetUpdateDue { .. } => "setting when the next update is due".to_owned(),
        Command::WriteParagraph { .. } => "adding a note".to_owned(),
        Command::ReviseParagraph { .. } => "saving the note".to_owned(),
        Command::AddMoments { .. } => "adding timeline entries".to_owned(),
        Command::Moment(TimelineEntryCommand::Correct { .. }) => {
            "correcting the timeline entry".to_owned()
        }
        Command::Moment(TimelineEntryCommand::Name { milestone, .. }) => {
            format!("setting the milestone \"{}\"", milestone.as_str())
        }
    }
}

fn describe_edit(item: impl Into<AnyId>) -> String {
    format!("editing {}", item.into().mention())
}

fn describe_action(command: &ActionCommand) -> String {
    match command {
        ActionCommand::Propose { .. } => "proposing an action".to_owned(),
        ActionCommand::Expect { action, .. } | ActionCommand::ChooseMetric { action, .. } => {
            format!("setting the expected effect of {action}")
        }
        ActionCommand::Decide { action, approve: true, .. } => format!("approving {action}"),
        ActionCommand::Decide { action, approve: false, .. } => format!("declining {action}"),
        ActionCommand::Done { action: Some(action), .. } => format!("recording {action} as done"),
        ActionCommand::Done { action: None, .. } => "recording an action as done".to_owned(),
        ActionCommand::Correct { action, .. } => format!("correcting when {action} was done"),
        ActionCommand::Assign { action, .. } => format!("assigning {action}"),
        ActionCommand::ReportOutcome { action, .. } => describe_edit(*action),
        ActionCommand::Confirm { action } => format!("confirming {action}"),
        ActionCommand::Measure { action, .. } => format!("measuring {action}"),
    }
}

fn describe_document(command: &DocumentCommand) -> String {
    match command {
        DocumentCommand::Write { .. } => "writing a part of the post-mortem".to_owned(),
        DocumentCommand::Pin { id, pinned: true } => {
            format!("including {} in the post-mortem", id.mention())
        }
        DocumentCommand::Pin { id, pinned: false } => {
            format!("leaving {} out of the post-mortem", id.mention())
        }
        DocumentCommand::Comment { on, .. } => format!("commenting on {}", on.mention()),
        DocumentCommand::Edit(_) => "editing the post-mortem".to_owned(),
        DocumentCommand::Suggest(_) => "suggesting a change".to_owned(),
        DocumentCommand::SetField { .. } | DocumentCommand::ChooseAppendices(_) => {
            EDITING_INCIDENT.to_owned()
        }
        DocumentCommand::SetAlias { .. } => "setting an alias".to_owned(),
        DocumentCommand::Publish { .. } => "publishing the post-mortem".to_owned(),
        DocumentCommand::Sign { version } => format!("signing version {version}"),
    }
}

fn describe_follow_up(command: &FollowUpCommand) -> String {
    match command {
        FollowUpCommand::Record { .. } => "recording a follow-up".to_owned(),
        FollowUpCommand::Assign { follow_up, .. } => format!("assigning {follow_up}"),
        FollowUpCommand::Prioritize { follow_up, .. } => describe_edit(*follow_up),
        FollowUpCommand::Close { follow_up, .. } => format!("closing {follow_up}"),
    }
}
