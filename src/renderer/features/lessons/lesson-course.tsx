// The course: numbered paths of lessons, each with its challenge, and the other lessons folded under their topics.
import { Check, ChevronDown, ChevronUp, Puzzle } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import type { LessonBrief } from '../../../shared/contract.ts';
import { focusInPage, scrollInPage } from '../../browser/host-page.ts';
import { Prose } from '../../components/prose.tsx';
import { isCompleted } from '../../store/lesson-progress.ts';
import { type CoursePath, listedUnder, PATH_TITLES, pathOf } from './course-paths.ts';
import './lesson-course.css';

interface CourseProps {
  lessons: readonly LessonBrief[];
  isDisabled: boolean;
  onChoose: (lesson: LessonBrief) => void;
}

/** Lists the paths one below the other, with a button for each that moves to its next lesson. */
export function Course(props: CourseProps) {
  const { lessons } = props;
  const paths = [...new Set(lessons.map(pathOf))];
  const list = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (lessons.length === 0) return;
    const next = list.current?.querySelector<HTMLElement>('[data-next="true"]');
    focusInPage(next);
    scrollInPage(next);
  }, [lessons]);
  const showPath = (path: CoursePath): void => {
    const part = list.current?.querySelector<HTMLElement>(`[data-path="${path}"]`);
    focusInPage(part?.querySelector<HTMLElement>('[data-next="true"]'));
    list.current?.scrollTo({ top: part?.offsetTop ?? 0 });
  };
  return (
    <>
      {paths.length < 2 ? null : (
        <fieldset className="segments lesson-paths" aria-label="Path">
          {paths.map((path) => (
            <button key={path} type="button" onClick={() => showPath(path)}>
              {PATH_TITLES[path]}
            </button>
          ))}
        </fieldset>
      )}
      <div ref={list} className="lesson-course" data-testid="lessons">
        {paths.map((path) => (
          <div key={path} data-path={path}>
            <Topics {...props} lessons={listedUnder(path, lessons)} />
          </div>
        ))}
      </div>
    </>
  );
}

function Topics(props: CourseProps) {
  const { lessons } = props;
  // A page can contain a challenge without its lesson.
  const listed = lessons.filter(({ follows }) => !lessons.some(({ name }) => name === follows));
  return [...new Map(listed.map(({ section }) => [section.id, section.title]))].map(([id, title]) => (
    <Topic key={id} heading={title} members={listed.filter(({ section }) => section.id === id)} {...props} />
  ));
}

function Topic({
  heading,
  members,
  ...props
}: CourseProps & { heading: string; members: readonly LessonBrief[] }) {
  const [isOpen, setOpen] = useState(false);
  const onPath = members.filter(({ isOnPath }) => isOnPath);
  const others = members.filter(({ isOnPath }) => !isOnPath);
  const canFold = onPath.length > 0 && others.length > 0;
  return (
    <section aria-label={heading}>
      <div>
        <Prose as="h3" className="font-semibold">
          {heading}
        </Prose>
        {canFold ? (
          <button
            type="button"
            className="lesson-more"
            aria-expanded={isOpen}
            onClick={() => setOpen(!isOpen)}
          >
            <Prose as="span">{others.length} more</Prose>
            {isOpen ? <ChevronUp size={12} /> : <ChevronDown size={12} />}
          </button>
        ) : null}
      </div>
      <ol>
        {[...onPath, ...(isOpen || !canFold ? others : [])].map((lesson) => (
          <Row key={lesson.name} lesson={lesson} {...props} />
        ))}
      </ol>
    </section>
  );
}

function Row({ lesson, lessons, isDisabled, onChoose }: CourseProps & { lesson: LessonBrief }) {
  const { name, title, about, refusal } = lesson;
  const path = lessons.filter(({ isOnPath }) => isOnPath);
  const isNext = lesson === path.find((each) => !isCompleted(each) && each.refusal === null);
  const challenge = lessons.find(({ follows }) => follows === name);
  return (
    <li>
      <button
        type="button"
        className="lesson-choice"
        title={about}
        data-lesson={name}
        data-next={isNext}
        disabled={refusal !== null || isDisabled}
        onClick={() => onChoose(lesson)}
      >
        <span className="lesson-number" translate="no" data-taken={isCompleted(lesson)}>
          {isCompleted(lesson) ? <Check size={14} aria-label="Completed" /> : path.indexOf(lesson) + 1 || ''}
        </span>
        <span className="font-semibold">{title}</span>
        <Prose as="span" className="text-small text-accent">
          {isNext ? 'Up next' : ''}
        </Prose>
        <Prose as="span" className="lesson-about">
          {refusal === null ? about : `Unavailable: ${refusal}.`}
        </Prose>
      </button>
      {challenge === undefined ? null : (
        <button
          type="button"
          className="lesson-challenge"
          aria-label={`${challenge.title}${isCompleted(challenge) ? ', completed' : ''}`}
          title={challenge.title}
          data-lesson={challenge.name}
          disabled={challenge.refusal !== null || isDisabled}
          onClick={() => onChoose(challenge)}
        >
          {isCompleted(challenge) ? <Check size={14} className="text-good" /> : <Puzzle size={14} />}
          <span>Challenge</span>
        </button>
      )}
    </li>
  );
}
