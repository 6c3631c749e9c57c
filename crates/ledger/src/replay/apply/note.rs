//! Applies events for the impact statement, status summary, passes and paragraphs.

use super::links::{link_all, unlink_all};
use super::{Touched, ensure_new, get_mut, sign_text};
use crate::id::ParagraphId;
use crate::model::event::{Cite, Event};
use crate::model::state::{Paragraph, Pass, PassEnded, Stamp, State, Version};
use std::sync::Arc;

pub(super) fn apply(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    match event {
        Event::PassStarted { pass, title } => {
            state.passes.push(Arc::new(Pass {
                number: *pass,
                title: title.clone(),
                started: stamp.clone(),
                ended: None,
            }));
            Ok(Touched::NOTE)
        }
        Event::PassEnded { pass, believed, fell: retracted, next, .. } => {
            let found = state
                .passes
                .iter_mut()
                .find(|existing| existing.number == *pass)
                .ok_or_else(|| format!("names pass {pass}, which is not there"))?;
            let ended = PassEnded {
                stamp: stamp.clone(),
                believed: believed.clone(),
                fell: retracted.clone(),
                next: next.clone(),
            };
            Arc::make_mut(found).ended = Some(ended);
            Ok(Touched::NOTE)
        }
        Event::ImpactWritten { text, cites } => {
            state.impact.push(sign_text(stamp, text, cites));
            Ok(Touched::STATUS_SUMMARY)
        }
        Event::StandWritten { text, cites } => {
            state.stand.push(sign_text(stamp, text, cites));
            Ok(Touched::STATUS_SUMMARY)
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
            let version = Version {
                stamp: stamp.clone(),
                bases: bases.clone(),
                text: text.clone(),
                cites: cites.clone(),
            };
            revise_paragraph(state, *paragraph, version)?;
            Ok(Touched::NOTE)
        }
        _ => Ok(Touched::NOTHING),
    }
}

fn revise_paragraph(state: &mut State, id: ParagraphId, version: Version) -> Result<(), String> {
    let revised = get_mut(&mut state.paragraphs, &id)?;
    revised.heads.retain(|head| !version.bases.contains(head));
    revised.heads.push(version.stamp.seq);
    revised.versions.push(version);
    // Only head versions count as citing an item.
    let (heads, old): (Vec<&Version>, Vec<&Version>) =
        revised.versions.iter().partition(|version| revised.heads.contains(&version.stamp.seq));
    let cites: Vec<Cite> = heads.iter().flat_map(|version| version.cites.iter().copied()).collect();
    let before: Vec<Cite> = old.iter().flat_map(|version| version.cites.iter().copied()).collect();
    unlink_all(state, id.into(), &before);
    link_all(state, id.into(), &cites);
    Ok(())
}
