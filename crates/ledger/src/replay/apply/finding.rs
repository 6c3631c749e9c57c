//! Applies events that record, complete, amend and fix findings.

use super::contradiction::end_by_amendment;
use super::links::{link_all, unlink_all};
use super::{Touched, ensure_new, get_mut};
use crate::model::event::{Cite, Event};
use crate::model::state::{Finding, Fix, Stamp, State};
use std::sync::Arc;

pub(super) fn apply(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    match event {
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
            Ok(Touched::FINDINGS | end_by_amendment(state, stamp, *finding))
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
        _ => Ok(Touched::NOTHING),
    }
}
