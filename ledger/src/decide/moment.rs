//! Decides commands for timeline entries and milestones.

use super::check::SENTENCE;
use super::{Case, Decision};
use crate::command::{MOST_MOMENTS, MomentCommand, NewMoment};
use crate::event::{Cite, Event, Milestone, Precision, Weight};
use crate::id::MomentId;
use crate::refusal::{Refusal, RefusalKind};

/// Adds all entries, or none if any is invalid.
pub(super) fn add_moments(case: &Case<'_>, moments: &[NewMoment]) -> Result<Decision, Refusal> {
    if moments.is_empty() || moments.len() > MOST_MOMENTS {
        let why = format!("there are {} moments in it", moments.len());
        return Err(case.refuse(RefusalKind::Invalid, why, format!("Add 1 to {MOST_MOMENTS} at once.")));
    }
    let mut events = Vec::with_capacity(moments.len());
    let mut id = MomentId::next(&case.state.moments);
    for moment in moments {
        let (text, cites) = said(case, moment)?;
        let (stream, told) = (moment.stream.clone(), moment.told.clone());
        events.push(Event::MomentAdded { moment: id, occurred: moment.occurred, text, cites, stream, kind: moment.kind, told });
        events.extend(moment.milestone.map(|milestone| Event::MilestoneNamed { milestone, moment: Some(id), also: true }));
        id = MomentId(id.0.saturating_add(1));
    }
    Ok(Decision { events, hint: None })
}

/// Validates an entry and returns its trimmed text and citations.
fn said(case: &Case<'_>, new: &NewMoment) -> Result<(String, Vec<Cite>), Refusal> {
    let occurred = new.occurred;
    let text = case.text("what happened", &new.text, SENTENCE)?;
    case.optional_text("the name of the series", &new.told.series, SENTENCE)?;
    if let Some(stream) = &new.stream {
        case.stream(stream)?;
    }
    if let Some(at) = [Some(occurred.at), occurred.until].into_iter().flatten().find(|at| *at > case.now) {
        let why = format!("{} UTC is still to come", at.day_time());
        return Err(case.refuse(RefusalKind::Invalid, why, "Give the time it happened, in UTC; perhaps another zone was meant."));
    }
    if occurred.until.is_some_and(|until| until < occurred.at) {
        return Err(case.refuse(RefusalKind::Invalid, "it ends before it begins", "Give the earlier time first."));
    }
    if occurred.precision == Precision::Between && occurred.until.is_none() {
        return Err(case.refuse(
            RefusalKind::Invalid,
            "only one of its two times is given",
            "Give the earliest and the latest time it can have been.",
        ));
    }
    if occurred.open && occurred.until.is_some() {
        return Err(case.refuse(RefusalKind::Invalid, "it has ended and is still open", "Give its end, or say that it is open."));
    }
    let mut cites = Vec::new();
    for (id, line) in &new.evidence {
        case.executed(*id)?;
        cites.push(Cite { id: (*id).into(), line: *line, how: Weight::RestsOn });
    }
    for cite in case.cites(&text)? {
        if !cites.iter().any(|known: &Cite| known.id == cite.id && known.line == cite.line) {
            cites.push(cite);
        }
    }
    Ok((text, cites))
}

pub(super) fn on(case: &Case<'_>, command: &MomentCommand) -> Result<Decision, Refusal> {
    match command {
        MomentCommand::Correct { moment, anew } => correct(case, *moment, anew),
        MomentCommand::Name { milestone, moment } => name(case, *milestone, *moment),
    }
}

fn correct(case: &Case<'_>, id: MomentId, anew: &NewMoment) -> Result<Decision, Refusal> {
    let known = case.state.moments.get(&id).ok_or_else(|| case.unknown(id.into()))?;
    case.stands(id)?;
    let (text, cites) = said(case, anew)?;
    let kind = Some(anew.kind).filter(|kind| *kind != known.kind);
    let stream = anew.stream.clone().filter(|stream| known.stream.as_ref() != Some(stream));
    let is_said = known.text == text && known.occurred == anew.occurred && known.cites == cites;
    if is_said && kind.is_none() && stream.is_none() {
        return Ok(Decision::default());
    }
    Ok(Event::MomentCorrected { moment: id, occurred: anew.occurred, text, cites, kind, stream }.into())
}

fn name(case: &Case<'_>, milestone: Milestone, moment: Option<MomentId>) -> Result<Decision, Refusal> {
    if case.state.milestones.get(&milestone).copied() == moment {
        return Ok(Decision::default());
    }
    if let Some(id) = moment {
        case.state.moments.get(&id).ok_or_else(|| case.unknown(id.into()))?;
        case.stands(id)?;
    }
    Ok(Event::MilestoneNamed { milestone, moment, also: moment.is_some() }.into())
}
