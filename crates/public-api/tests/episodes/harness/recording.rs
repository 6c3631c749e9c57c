//! The stored answers of one row, as compressed JSON.

use super::prometheus::Notification;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

const COMPRESSION_LEVEL: i32 = 15;

#[derive(Serialize, Deserialize)]
pub struct Recording {
    /// Identifies the series and rules, so that a changed row cannot pass on its old answers.
    pub input_digest: String,
    pub notifications: Vec<Notification>,
    /// The key is the request's path and parameters.
    pub answers: BTreeMap<String, Answer>,
}

/// Each time in a series is stored as its distance from the one before. Days of steady values then
/// compress to a few bytes.
#[derive(Clone, Serialize, Deserialize)]
pub struct Answer {
    pub status: u16,
    packed_body: Value,
}

impl Recording {
    pub fn new(input_digest: String, notifications: Vec<Notification>) -> Self {
        Self { input_digest, notifications, answers: BTreeMap::new() }
    }

    pub fn load(path: &Path) -> Option<Self> {
        let json = zstd::decode_all(fs::File::open(path).ok()?).unwrap();
        Some(serde_json::from_slice(&json).unwrap())
    }

    pub fn save(&self, path: &Path) {
        let json = serde_json::to_vec(self).unwrap();
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, zstd::bulk::compress(&json, COMPRESSION_LEVEL).unwrap()).unwrap();
    }
}

impl Answer {
    pub fn pack(status: u16, body: &str) -> Self {
        let body: Value = serde_json::from_str(body).unwrap();
        let to_distance = |last: &mut i64, time| time - std::mem::replace(last, time);
        let answer = Self { status, packed_body: convert_times(body.clone(), to_distance) };
        assert_eq!(answer.clone().unpack(), body, "packing must lose nothing");
        answer
    }

    pub fn unpack(self) -> Value {
        convert_times(self.packed_body, |last, distance| {
            *last += distance;
            *last
        })
    }
}

/// `convert` also gets a variable for the last time of the series, which starts at zero.
fn convert_times(mut body: Value, convert: fn(&mut i64, i64) -> i64) -> Value {
    for series in list_items(&mut body, "/data/result") {
        let mut last = 0;
        for point in list_items(series, "/values") {
            let time = point[0].as_i64().expect("steps are at whole seconds");
            point[0] = convert(&mut last, time).into();
        }
    }
    body
}

fn list_items<'a>(parent: &'a mut Value, pointer: &str) -> impl Iterator<Item = &'a mut Value> {
    parent.pointer_mut(pointer).and_then(Value::as_array_mut).into_iter().flatten()
}
