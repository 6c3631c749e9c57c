//! The messages between the server and a worker: lines of JSON, and the cells of a table in binary.

use crate::calculation::CalculationError;
use crate::calculation::result::Rows;
use crate::calculation::sqlite::Definition;
use rusqlite::types::{Value, ValueRef};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::io::{self, BufRead, Read, Write};
use std::time::Duration;

const NULL: u8 = 0;
const INTEGER: u8 = 1;
const REAL: u8 = 2;
const TEXT: u8 = 3;

#[derive(Serialize, Deserialize)]
pub(super) enum Request {
    /// The table's cells follow.
    Insert(Definition),
    /// The time limit covers the earlier attempts too.
    Select(String, Duration),
}

/// An insert returns no rows.
pub(in crate::calculation) type Reply = Result<Rows, CalculationError>;

pub(super) fn write(pipe: &mut impl Write, message: &impl Serialize) -> io::Result<()> {
    serde_json::to_writer(&mut *pipe, message)?;
    pipe.write_all(b"\n")
}

pub(super) fn read<T: DeserializeOwned>(pipe: &mut impl BufRead) -> io::Result<T> {
    let mut line = Vec::new();
    pipe.read_until(b'\n', &mut line)?;
    Ok(serde_json::from_slice(&line)?)
}

pub(super) fn write_cell(pipe: &mut impl Write, cell: ValueRef<'_>) -> io::Result<()> {
    let (tag, number, text) = match cell {
        ValueRef::Null => return pipe.write_all(&[NULL]),
        ValueRef::Integer(value) => (INTEGER, value.to_ne_bytes(), &[][..]),
        ValueRef::Real(value) => (REAL, value.to_ne_bytes(), &[][..]),
        ValueRef::Text(text) | ValueRef::Blob(text) => {
            (TEXT, (text.len() as u64).to_ne_bytes(), text)
        }
    };
    pipe.write_all(&[tag])?;
    pipe.write_all(&number)?;
    pipe.write_all(text)
}

pub(super) fn read_cell(pipe: &mut impl Read) -> io::Result<Value> {
    Ok(match read_bytes::<1>(pipe)? {
        [NULL] => Value::Null,
        [INTEGER] => Value::Integer(i64::from_ne_bytes(read_bytes(pipe)?)),
        [REAL] => Value::Real(f64::from_ne_bytes(read_bytes(pipe)?)),
        _ => {
            let length = u64::from_ne_bytes(read_bytes(pipe)?);
            let mut text = vec![0; usize::try_from(length).map_err(io::Error::other)?];
            pipe.read_exact(&mut text)?;
            Value::Text(String::from_utf8(text).map_err(io::Error::other)?)
        }
    })
}

fn read_bytes<const N: usize>(pipe: &mut impl Read) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    pipe.read_exact(&mut bytes)?;
    Ok(bytes)
}
