//! Applies question events.

use super::links::link;
use super::{Touched, ensure_new, get_mut};
use crate::model::event::Event;
use crate::model::state::{Answer, Question, Stamp, State};
use std::collections::BTreeMap;
use std::sync::Arc;

pub(super) fn apply(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    match event {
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
        _ => Ok(Touched::NOTHING),
    }
}
