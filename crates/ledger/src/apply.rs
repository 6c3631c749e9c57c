//! Folds events into the incident state.
//!
//! The fold accepts any events in any order and never fails. An event that cannot be applied (a
//! dangling reference, a duplicate ID) is reported as a [`Problem`]. Problem messages are part of
//! the serialized state, so their wording is fixed.

use crate::event::{Cite, Event, Role};
use crate::record::LedgerEvent;
use crate::state::{
    Answer, AuthoredText, Finding, Fix, Incident, Member, Paragraph, Pass, PassEnded, Problem,
    Question, Stamp, State, Stream, Version,
};
use links::{link, link_all, unlink_all};
use std::collections::BTreeMap;
use std::fmt::Display;
use std::sync::Arc;

mod action;
mod contradiction;
mod document;
mod edit;
mod entry;
mod hypothesis;
mod lifecycle;
mod links;
mod prediction;
mod retraction;
mod source;
mod timeline_entry;
mod touched;
mod trap;

pub use entry::{Content, Entry};
pub use touched::Touched;

/// Folds `entries` into an empty state.
pub fn fold(entries: impl IntoIterator<Item = Entry>) -> State {
    let mut state = State::default();
    for entry in entries {
        apply(&mut state, &entry);
    }
    state
}

/// Applies one entry and returns the parts of the state that changed.
pub fn apply(state: &mut State, entry: &Entry) -> Touched {
    let mut touched = Touched::SEQ;
    if entry.seq != state.seq.saturating_add(1) {
        let what = format!(
            "came after event {}: what stands between is missing or out of order",
            state.seq
        );
        touched = touched | report_problem(state, entry.seq, "order", what);
    }
    state.seq = entry.seq;
    state.at = state.at.max(entry.at);
    let folded = match &entry.event {
        Content::Event(event) => {
            let stamp = Stamp { seq: entry.seq, at: entry.at, by: entry.actor.clone() };
            match apply_event(state, &stamp, event) {
                Ok(touched) => touched | lifecycle::record(state, &stamp, event),
                Err(what) => report_problem(state, entry.seq, event.kind(), what),
            }
        }
        Content::Redacted => report_problem(
            state,
            entry.seq,
            Content::<Event>::REDACTED,
            "its content was taken out".to_owned(),
        ),
        Content::Unreadable { kind, version, why } => {
            state.unreadable = state.unreadable.saturating_add(1);
            report_problem(
                state,
                entry.seq,
                kind,
                format!("cannot be read here (version {version}): {why}"),
            )
        }
    };
    touched | folded
}

fn report_problem(state: &mut State, seq: u64, kind: &str, what: String) -> Touched {
    state.problems.push(Problem { seq, kind: kind.to_owned(), what });
    Touched::HEADER
}

/// An error becomes the message of a [`Problem`].
fn apply_event(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    match event {
        Event::IncidentOpened { title, severity, onset, description, labels, solo } => {
            if state.incident.is_some() {
                return Err("the incident is open already".to_owned());
            }
            state.incident = Some(Arc::new(Incident {
                title: title.clone(),
                severity: *severity,
                onset: *onset,
                description: description.clone(),
                labels: labels.clone(),
                solo: *solo,
                solo_ended: None,
                state: crate::event::IncidentState::Investigating,
                state_since: stamp.at,
                closed: None,
                opened: stamp.clone(),
                coordinator: stamp.by.clone(),
            }));
            Ok(Touched::HEADER)
        }
        Event::IncidentDescribed { title, onset, description } => {
            let incident = incident_mut(state)?;
            if let Some(title) = title {
                incident.title.clone_from(title);
            }
            if onset.is_some() {
                incident.onset = *onset;
            }
            if let Some(description) = description {
                incident.description.clone_from(description);
            }
            Ok(Touched::HEADER)
        }
        Event::StateChanged { state: new_state, .. } => {
            let incident = incident_mut(state)?;
            incident.state = *new_state;
            incident.state_since = stamp.at;
            Ok(Touched::HEADER)
        }
        Event::SeverityChanged { severity, .. } => {
            incident_mut(state)?.severity = *severity;
            Ok(Touched::HEADER)
        }
        Event::IncidentClosed { why } => {
            incident_mut(state)?.closed = Some((stamp.clone(), why.clone()));
            Ok(Touched::HEADER)
        }
        Event::IncidentReopened { .. } => {
            let incident = incident_mut(state)?;
            incident.closed = None;
            incident.state_since = stamp.at;
            Ok(Touched::HEADER)
        }
        Event::MemberJoined { member, role, by_link } => {
            let since = state.members.get(member).map_or(stamp.at, |existing| existing.since);
            state.members.insert(member.clone(), Member { role: *role, by_link: *by_link, since });
            if *role == Role::Coordinator
                && let Some(incident) = &mut state.incident
            {
                Arc::make_mut(incident).coordinator = member.clone();
            }
            Ok(Touched::HEADER)
        }
        Event::CommandHandedOver { from, to } => {
            incident_mut(state)?.coordinator = to.clone();
            for (member, role) in [(from, Role::Investigator), (to, Role::Coordinator)] {
                let entry = state.members.entry(member.clone());
                entry.or_insert(Member { role, by_link: false, since: stamp.at }).role = role;
                if let Some(assigned) = state.assigned_roles.get_mut(member) {
                    *assigned = Some(role);
                }
            }
            Ok(Touched::HEADER)
        }
        Event::RoleAssigned { member, role } => {
            let previous = state.members.remove(member);
            if let Some(role) = *role {
                let (by_link, since) =
                    previous.map_or((false, stamp.at), |known| (known.by_link, known.since));
                state.members.insert(member.clone(), Member { role, by_link, since });
            }
            state.assigned_roles.insert(member.clone(), *role);
            Ok(Touched::ALL)
        }
        Event::StatusBackdated { at } => lifecycle::backdate_status(state, *at),
        Event::TrapRaised(_)
        | Event::TrapSaved(_)
        | Event::TrapShared { .. }
        | Event::TrapMuted { .. } => trap::apply(state, event),
        Event::AttributeSet { .. } | Event::TextEdited { .. } | Event::ChartPinned { .. } => {
            edit::apply(state, stamp, event)
        }
        Event::QueryLinked { evidence, link } => {
            let position = state.run_links.partition_point(|(run, _)| run <= evidence);
            state.run_links.insert(position, (*evidence, *link));
            Ok(Touched::ALL)
        }
        Event::ResultDiagnosed(diagnosis) => {
            state.find_run(diagnosis.evidence).ok_or_else(|| not_found(&diagnosis.evidence))?;
            state.diagnoses.push(Arc::from(diagnosis.clone()));
            Ok(Touched::ALL)
        }
        Event::SoloStarted {} => {
            incident_mut(state)?.solo = true;
            Ok(Touched::HEADER)
        }
        Event::VisibilitySet { private } => {
            state.private_since = private.then_some(stamp.at);
            Ok(Touched::HEADER)
        }
        // The mode is read from the event's timeline entry.
        Event::SourceModeSet { .. } => Ok(Touched::STREAMS),
        Event::SoloEnded {} => {
            let incident = incident_mut(state)?;
            incident.solo = false;
            incident.solo_ended = Some(stamp.clone());
            Ok(Touched::HEADER)
        }
        Event::StreamOpened { stream, name, source, owner } => {
            if state.stream(stream).is_some() {
                return Err(format!("the stream {stream} is open already"));
            }
            state.streams.push(Arc::new(Stream {
                key: stream.clone(),
                name: name.clone(),
                source: source.clone(),
                owner: owner.clone(),
                opened: stamp.clone(),
            }));
            Ok(Touched::STREAMS)
        }
        Event::StreamOwned { stream, owner } => {
            let found = state
                .streams
                .iter_mut()
                .find(|existing| existing.key == *stream)
                .ok_or_else(|| not_found(stream))?;
            Arc::make_mut(found).owner.clone_from(owner);
            Ok(Touched::STREAMS)
        }
        Event::PassStarted { pass, title } => {
            state.passes.push(Arc::new(Pass {
                number: *pass,
                title: title.clone(),
                started: stamp.clone(),
                ended: None,
            }));
            Ok(Touched::NOTE)
        }
        Event::PassEnded { pass, believed, fell, next, .. } => {
            let found = state
                .passes
                .iter_mut()
                .find(|existing| existing.number == *pass)
                .ok_or_else(|| format!("names pass {pass}, which is not there"))?;
            let ended = PassEnded {
                stamp: stamp.clone(),
                believed: believed.clone(),
                fell: fell.clone(),
                next: next.clone(),
            };
            Arc::make_mut(found).ended = Some(ended);
            Ok(Touched::NOTE)
        }
        Event::QuestionAsked { question, stream, text, window, component, metric, pass } => {
            ensure_new(&state.questions, question)?;
            let asked = Question {
                id: *question,
                stream: stream.clone(),
                text: text.clone(),
                window: *window,
                component: component.clone(),
                metric: metric.clone(),
                pass: *pass,
                asked: stamp.clone(),
                seen: None,
                taken: None,
                answers: Vec::new(),
                refutes: None,
                expected: BTreeMap::new(),
                closed: None,
            };
            state.questions.insert(*question, Arc::new(asked));
            Ok(Touched::QUESTIONS)
        }
        Event::QuestionSeen { question } => {
            get_mut(&mut state.questions, question)?.seen.get_or_insert_with(|| stamp.clone());
            Ok(Touched::QUESTIONS)
        }
        Event::QuestionTaken { question } => {
            let question = get_mut(&mut state.questions, question)?;
            question.seen.get_or_insert_with(|| stamp.clone());
            question.taken = Some(stamp.clone());
            Ok(Touched::QUESTIONS)
        }
        Event::QuestionReassigned { question, stream } => {
            let question = get_mut(&mut state.questions, question)?;
            question.stream = stream.clone();
            question.seen = None;
            question.taken = None;
            Ok(Touched::QUESTIONS)
        }
        Event::QuestionAnswered { question, finding, evidence, text } => {
            let answer = Answer {
                stamp: stamp.clone(),
                finding: *finding,
                evidence: evidence.clone(),
                text: text.clone(),
            };
            get_mut(&mut state.questions, question)?.answers.push(answer);
            for cited in evidence {
                link(state, (*cited).into(), (*question).into());
            }
            if let Some(finding) = finding {
                link(state, (*finding).into(), (*question).into());
                get_mut(&mut state.findings, finding)?.answers.push(*question);
            }
            Ok(Touched::QUESTIONS | Touched::FINDINGS)
        }
        Event::QuestionClosed { question, how, why } => {
            get_mut(&mut state.questions, question)?.closed =
                Some((stamp.clone(), *how, why.clone()));
            Ok(Touched::QUESTIONS)
        }
        Event::QueryAsked { .. }
        | Event::QueryAnswered { .. }
        | Event::QueryEnded { .. }
        | Event::QueryNotSent { .. }
        | Event::EvidenceAdded { .. }
        | Event::AbsenceExcused { .. } => source::apply(state, stamp, event),
        Event::FindingRecorded { finding, stream, text, cites, severity, pass } => {
            ensure_new(&state.findings, finding)?;
            let recorded = Finding {
                id: *finding,
                stream: stream.clone(),
                text: text.clone(),
                cites: cites.clone(),
                severity: *severity,
                pass: *pass,
                recorded: stamp.clone(),
                answers: Vec::new(),
                reasoning: None,
                ruled_out: None,
                could_not_check: None,
                amended: Vec::new(),
                mended: None,
            };
            state.findings.insert(*finding, Arc::new(recorded));
            link_all(state, (*finding).into(), cites);
            Ok(Touched::FINDINGS)
        }
        Event::FindingCompleted { finding, reasoning, ruled_out, could_not_check, cites } => {
            let completed = get_mut(&mut state.findings, finding)?;
            for (part, text) in [
                (&mut completed.reasoning, reasoning),
                (&mut completed.ruled_out, ruled_out),
                (&mut completed.could_not_check, could_not_check),
            ] {
                if text.is_some() {
                    part.clone_from(text);
                }
            }
            let more: Vec<Cite> =
                cites.iter().filter(|cite| !completed.cites.contains(cite)).copied().collect();
            completed.cites.extend_from_slice(&more);
            link_all(state, (*finding).into(), &more);
            Ok(Touched::FINDINGS)
        }
        Event::FindingAmended { finding, new, cites, why, .. } => {
            let amended = get_mut(&mut state.findings, finding)?;
            let old = std::mem::replace(&mut amended.text, new.clone());
            amended.amended.push((stamp.clone(), *why, old));
            let before = std::mem::replace(&mut amended.cites, cites.clone());
            unlink_all(state, (*finding).into(), &before);
            link_all(state, (*finding).into(), cites);
            Ok(Touched::FINDINGS | contradiction::end_by_amendment(state, stamp, *finding))
        }
        Event::FindingMended { finding, by, cites } => {
            get_mut(&mut state.findings, finding)?.mended =
                Some(Fix { stamp: stamp.clone(), by: by.clone(), checked: None });
            link_all(state, (*finding).into(), cites);
            Ok(Touched::FINDINGS)
        }
        Event::MendChecked { finding, holds, why, cites } => {
            let fix = get_mut(&mut state.findings, finding)?
                .mended
                .as_mut()
                .ok_or_else(|| format!("{finding} has no recorded fix"))?;
            fix.checked = Some((stamp.clone(), *holds, why.clone()));
            link_all(state, (*finding).into(), cites);
            Ok(Touched::FINDINGS)
        }
        Event::ClaimRetracted { .. } | Event::ClaimsAffirmed { .. } => {
            retraction::apply(state, stamp, event)
        }
        Event::HunchNoted { .. }
        | Event::HypothesisProposed { .. }
        | Event::RefuterAdded { .. }
        | Event::RefuterLookedFor { .. }
        | Event::HypothesisRelated { .. }
        | Event::HypothesisDemoted { .. }
        | Event::CauseProposed { .. }
        | Event::EvidenceRated { .. }
        | Event::AnswerExpected { .. } => hypothesis::apply(state, stamp, event),
        Event::PredictionSealed { .. } | Event::PredictionScored { .. } => {
            prediction::apply(state, stamp, event)
        }
        Event::ActionProposed { .. }
        | Event::ActionExpects { .. }
        | Event::MetricChosen { .. }
        | Event::ActionDecided { .. }
        | Event::ActionDone { .. }
        | Event::ActionCorrected { .. }
        | Event::ActionConfirmed { .. }
        | Event::EffectMeasured { .. } => action::apply(state, stamp, event),
        Event::ContradictionNoted { .. } | Event::ContradictionExplained { .. } => {
            contradiction::apply(state, stamp, event)
        }
        Event::WatchPinned { .. }
        | Event::WatchRead { .. }
        | Event::WatchEnded { .. }
        | Event::ThingPinned { .. }
        | Event::PartWritten { .. }
        | Event::CommentMade { .. }
        | Event::FollowUpRecorded { .. }
        | Event::FollowUpAssigned { .. }
        | Event::FollowUpClosed { .. }
        | Event::AliasSet { .. }
        | Event::PostMortemPublished { .. }
        | Event::PostMortemSigned { .. }
        | Event::TextRedacted { .. } => document::apply(state, stamp, event),
        Event::ImpactWritten { text, cites } => {
            state.impact.push(sign_text(stamp, text, cites));
            Ok(Touched::STATUS_SUMMARY)
        }
        Event::StandWritten { text, cites } => {
            state.stand.push(sign_text(stamp, text, cites));
            Ok(Touched::STATUS_SUMMARY)
        }
        Event::UpdateDue { at } => {
            state.update_due = *at;
            Ok(Touched::HEADER)
        }
        Event::ParagraphWritten { paragraph, pass, text, cites } => {
            ensure_new(&state.paragraphs, paragraph)?;
            let first = Version {
                stamp: stamp.clone(),
                bases: Vec::new(),
                text: text.clone(),
                cites: cites.clone(),
            };
            let written = Paragraph {
                id: *paragraph,
                pass: *pass,
                written: stamp.clone(),
                versions: vec![first],
                heads: vec![stamp.seq],
            };
            state.paragraphs.insert(*paragraph, Arc::new(written));
            link_all(state, (*paragraph).into(), cites);
            Ok(Touched::NOTE)
        }
        Event::ParagraphRevised { paragraph, bases, text, cites } => {
            let revised = get_mut(&mut state.paragraphs, paragraph)?;
            let version = Version {
                stamp: stamp.clone(),
                bases: bases.clone(),
                text: text.clone(),
                cites: cites.clone(),
            };
            revised.versions.push(version);
            revised.heads.retain(|head| !bases.contains(head));
            revised.heads.push(stamp.seq);
            // Only head versions count as citing an item.
            let (heads, old): (Vec<&Version>, Vec<&Version>) = revised
                .versions
                .iter()
                .partition(|version| revised.heads.contains(&version.stamp.seq));
            let cites: Vec<Cite> =
                heads.iter().flat_map(|version| version.cites.iter().copied()).collect();
            let before: Vec<Cite> =
                old.iter().flat_map(|version| version.cites.iter().copied()).collect();
            unlink_all(state, (*paragraph).into(), &before);
            link_all(state, (*paragraph).into(), &cites);
            Ok(Touched::NOTE)
        }
        Event::MomentAdded { .. }
        | Event::MomentCorrected { .. }
        | Event::MilestoneNamed { .. } => timeline_entry::apply(state, stamp, event),
    }
}

fn incident_mut(state: &mut State) -> Result<&mut Incident, String> {
    state
        .incident
        .as_mut()
        .map(Arc::make_mut)
        .ok_or_else(|| "the incident was never opened".to_owned())
}

fn get_mut<'a, K: Ord + Display, V: Clone>(
    map: &'a mut BTreeMap<K, Arc<V>>,
    id: &K,
) -> Result<&'a mut V, String> {
    map.get_mut(id).map(Arc::make_mut).ok_or_else(|| not_found(id))
}

fn ensure_new<K: Ord + Display, V>(map: &BTreeMap<K, V>, id: &K) -> Result<(), String> {
    if map.contains_key(id) {
        Err(format!("{id} exists already; the first stands"))
    } else {
        Ok(())
    }
}

fn not_found(id: &impl Display) -> String {
    format!("names {id}, which is not there")
}

fn sign_text(stamp: &Stamp, text: &str, cites: &[Cite]) -> Arc<AuthoredText> {
    Arc::new(AuthoredText { stamp: stamp.clone(), text: text.to_owned(), cites: cites.to_vec() })
}
